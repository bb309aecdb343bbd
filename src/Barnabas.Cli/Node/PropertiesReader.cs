using Barnabas.Configuration;

namespace Barnabas.Cli;

/// <summary>Reads a properties file, or prints why it cannot be read.</summary>
internal static class PropertiesReader
{
    public static PropertiesFile? TryRead(FileInfo path, TextWriter error)
    {
        try
        {
            return InputFile.ReadProperties(path);
        }
        catch (CommandFailure failure)
        {
            error.WriteEscapedLine($"error: {failure.Message}");
            return null;
        }
    }
}
