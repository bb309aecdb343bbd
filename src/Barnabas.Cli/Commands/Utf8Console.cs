using System.Text;

namespace Barnabas.Cli;

/// <summary>
/// Switches the console of Windows to UTF-8, in which records and logs are written. Disposing it restores the code
/// pages, which the shell shares.
/// </summary>
internal sealed class Utf8Console : IDisposable
{
    private readonly Encoding _output = Console.OutputEncoding;
    private readonly Encoding _input = Console.InputEncoding;

    public Utf8Console()
    {
        UTF8Encoding utf8 = new(encoderShouldEmitUTF8Identifier: false);
        if (!TrySet(utf8, utf8))
        {
            Console.SetOut(new StreamWriter(Console.OpenStandardOutput(), utf8) { AutoFlush = true });
            Console.SetError(new StreamWriter(Console.OpenStandardError(), utf8) { AutoFlush = true });
        }
    }

    public void Dispose() => TrySet(_output, _input);

    /// <summary>False if the process has no console.</summary>
    private static bool TrySet(Encoding output, Encoding input)
    {
        try
        {
            Console.OutputEncoding = output;
            Console.InputEncoding = input;
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
