using System.ComponentModel;

namespace Barnabas.Security;

/// <summary>Reads files with credentials, which may be pipes or devices by mistake, in bounded memory.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SmallFile
{
    /// <exception cref="IOException">It cannot be read, for whatever reason, or is too large.</exception>
    public static byte[] ReadBytes(string path, int bytesMax)
    {
        try
        {
            using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            using MemoryStream bytes = new();
            byte[] part = new byte[8192];
            for (int count; (count = file.Read(part)) > 0;)
            {
                bytes.Write(part, 0, count);
                if (bytes.Length > bytesMax)
                {
                    throw new IOException($"it is larger than {bytesMax} bytes");
                }
            }

            return bytes.ToArray();
        }
        catch (Exception failure) when (failure is UnauthorizedAccessException or ArgumentException)
        {
            throw new IOException(Directory.Exists(path) ? "it is a directory" : failure.Message, failure);
        }
    }

    /// <summary>UTF-8, unless a byte order mark says otherwise.</summary>
    /// <inheritdoc cref="ReadBytes"/>
    public static string ReadText(string path, int bytesMax) => Decode(ReadBytes(path, bytesMax));

    internal static string Decode(byte[] bytes)
    {
        using StreamReader reader = new(new MemoryStream(bytes));
        return reader.ReadToEnd();
    }
}
