using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>Recognizes file systems that ignore the case of names, as is usual on Windows and macOS.</summary>
public static class FileNameCase
{
    /// <param name="directory">A formatted log directory.</param>
    public static bool IsIgnored(IDisk disk, string directory) => disk.FileExists($"{directory}/META.properties");
}
