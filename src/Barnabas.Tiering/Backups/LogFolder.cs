using System.Globalization;
using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>
/// The backup of one partition. Objects are named by leader epoch and a sequence number, so that names sort by age.
/// </summary>
public sealed class LogFolder(IObjectStore store, string root)
{
    internal const string Manifest = ".manifest";
    internal const string Chunk = ".log";
    internal const string Fence = ".fence";

    private const int Digits = 10;
    private const int AttemptsMax = 5;

    public string Location => $"{store.Location}/{root}";

    /// <summary>Null if there is no manifest.</summary>
    public SavedLog? ReadNewest()
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                List<string> names = List();
                SavedLog? saved = ReadNewest(names);
                int missing = saved?.Chunks.Select(static chunk => chunk.Name).Except(names).Count() ?? 0;
                // A listing may miss what a running leader writes meanwhile.
                if (missing == 0 || attempt == AttemptsMax)
                {
                    return saved is null ? null : saved with { MissingChunks = missing };
                }
            }
            catch (StoreException failure) when (failure.Error == StoreError.NotFound && attempt < AttemptsMax)
            {
                // Its leader is running, and has replaced it since the listing.
            }
        }
    }

    public void DeleteAll() => List().ForEach(Delete);

    internal static string NameOf(LeaderEpoch epoch, long sequence, string kind) =>
        $"{epoch.Value:D10}-{sequence:D10}{kind}";

    internal static (int Epoch, long Sequence)? Parse(string name) =>
        name.Length > (2 * Digits) + 1
        && int.TryParse(name.AsSpan(0, Digits), CultureInfo.InvariantCulture, out int epoch)
        && long.TryParse(name.AsSpan(Digits + 1, Digits), CultureInfo.InvariantCulture, out long sequence)
            ? (epoch, sequence)
            : null;

    internal List<string> List() =>
    [
        .. store.List(root).Select(key => key[root.Length..]).Where(static name => Parse(name) is not null)
            .Order(StringComparer.Ordinal)
    ];

    internal SavedLog? ReadNewest(List<string> names) =>
        names.FindLast(static name => name.EndsWith(Manifest, StringComparison.Ordinal)) is { } newest
            ? BackupFormat.Decode(store.ReadAll(root + newest), Location + newest, SavedLog.Read) with { Name = newest }
            : null;

    internal byte[] Read(SavedChunk chunk)
    {
        string key = root + chunk.Name;
        byte[] bytes = new byte[Math.Clamp(chunk.Size, 0, WholeObjects.BytesMax)];
        store.ReadExactly(key, 0, bytes);
        return Crc32C.Compute(bytes) == chunk.Crc ? bytes : throw store.Damaged(key, "does not match its checksum");
    }

    internal void Write(string name, ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length > WholeObjects.BytesMax)
        {
            throw store.Damaged(root + name, "would be too large to read");
        }

        try
        {
            store.PutVerified(root + name, new(bytes));
        }
        catch (StoreException failure) when (failure.Error == StoreError.Damaged)
        {
            // A partial manifest would hide the last whole one.
            Delete(name);
            throw;
        }
    }

    internal void Delete(string name) => store.Delete(root + name);
}
