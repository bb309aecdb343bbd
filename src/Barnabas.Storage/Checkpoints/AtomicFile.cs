using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Replaces small files so that after a crash there is either the old or the new content: writes and syncs a temporary
/// file, renames it, syncs the directory.
/// </summary>
internal static class AtomicFile
{
    public const string TemporarySuffix = ".tmp";

    // Checkpoints grow with the number of partitions: 200,000 partitions with 100 bytes each are 20 MB. A larger file
    // is not one of ours.
    private const int LengthMax = 256 * 1024 * 1024;

    public static void Write(IDisk disk, string directory, string name, ReadOnlySpan<byte> content)
    {
        WriteTemporary(disk, directory, name, content, sync: true);
        PutInPlace(disk, directory, name);
        disk.SyncDirectory(directory);
    }

    /// <summary>
    /// Writes the temporary file without a sync, for callers that sync many files at once and then call
    /// <see cref="PutInPlace"/>.
    /// </summary>
    public static void Prepare(IDisk disk, string directory, string name, ReadOnlySpan<byte> content) =>
        WriteTemporary(disk, directory, name, content, sync: false);

    /// <summary>Renames the temporary file, whose content must be durable.</summary>
    public static void PutInPlace(IDisk disk, string directory, string name)
    {
        string path = $"{directory}/{name}";
        disk.Rename(path + TemporarySuffix, path);
    }

    /// <summary>Null if there is no such file.</summary>
    public static byte[]? TryRead(IDisk disk, string path) => disk.FileExists(path) ? Read(disk, path) : null;

    /// <summary>Reads a file that must exist.</summary>
    public static byte[] Read(IDisk disk, string path)
    {
        using IDiskFile file = disk.Open(path, FileOpening.Read);
        // Each partition has small files, for which one system call is enough.
        Span<byte> small = stackalloc byte[256];
        if (file.Read(small, 0) is var count && count < small.Length)
        {
            return small[..count].ToArray();
        }

        long length = file.Length;
        if (length > LengthMax)
        {
            throw new CheckpointFormatException($"{path}: {length} bytes are more than the {LengthMax} allowed");
        }

        var content = new byte[length];
        int read = file.Read(content, 0);
        return read == content.Length ? content : content[..read];
    }

    private static void WriteTemporary(
        IDisk disk, string directory, string name, ReadOnlySpan<byte> content, bool sync)
    {
        using IDiskFile file = disk.Open($"{directory}/{name}{TemporarySuffix}", FileOpening.CreateOrTruncate);
        file.Write(content, 0);
        if (sync)
        {
            file.Sync();
        }
    }
}
