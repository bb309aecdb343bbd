namespace Barnabas.Cli;

/// <summary>Writes a file that only its owner can read, and that appears whole or not at all.</summary>
internal static class PrivateFile
{
    public const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <param name="replaces">False fails if the file exists.</param>
    public static void Write(string path, bool replaces, Action<Stream> write)
    {
        string partial = $"{path}.{Path.GetRandomFileName()}.tmp";
        FileStreamOptions options = new()
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            // On Unix, the flush does not report a failed fsync.
            Options = FileOptions.WriteThrough,
            BufferSize = 1024 * 1024,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = Mode;
        }

        FileStream stream = new(partial, options);
        try
        {
            using (stream)
            {
                write(stream);
                stream.Flush(flushToDisk: true);
            }

            File.Move(partial, path, replaces);
        }
        finally
        {
            File.Delete(partial);
        }
    }
}
