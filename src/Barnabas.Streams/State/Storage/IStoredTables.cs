namespace Barnabas.Streams;

/// <summary>
/// The stores of one task on disk: numbered tables, whose keys are ordered by their unsigned bytes. After a crash, all
/// tables must be in the state after the same call of <see cref="Write"/>, which need not be the last one. Not
/// thread-safe. A method that finds the content corrupt throws an <see cref="InvalidDataException"/>; the stores are
/// then deleted and restored from their changelogs.
/// </summary>
public interface IStoredTables : IDisposable
{
    /// <summary>The value of a key; null if there is none.</summary>
    byte[]? Get(int table, ReadOnlySpan<byte> key);

    /// <summary>
    /// The entries from <paramref name="from"/> (inclusive) to <paramref name="until"/> (exclusive), as of the start of
    /// the scan; null means unbounded.
    /// </summary>
    IEnumerable<KeyValuePair<byte[], byte[]>> Scan(int table, byte[]? from, byte[]? until, bool backward);

    /// <summary>Applies all changes atomically.</summary>
    void Write(IReadOnlyCollection<StoredChange> changes);
}
