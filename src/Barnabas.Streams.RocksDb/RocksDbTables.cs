using System.Buffers.Binary;
using RocksDbSharp;
using Database = RocksDbSharp.RocksDb;

namespace Barnabas.Streams.RocksDb;

/// <summary>
/// The stores of a task in one database. Each key is prefixed with the number of its table. The write-ahead log is
/// disabled: after a crash the database has the content of its last file, and the rest is restored from the changelogs.
/// </summary>
/// <param name="database">The database.</param>
/// <param name="folder">Its directory.</param>
/// <param name="closed">Called once, after the database is closed.</param>
internal sealed class RocksDbTables(Database database, string folder, Action closed) : IStoredTables
{
    private const int TableBytes = sizeof(int);

    /// <summary>Maximum length of a key that is built on the stack, in bytes.</summary>
    private const int StackBytesMax = 256;

    private readonly WriteOptions _withoutLog = new WriteOptions().DisableWal(1);
    private bool _isClosed;

    /// <summary>RocksDB reports the kind of an error only in its text.</summary>
    public static bool IsCorruption(RocksDbException failure) =>
        failure.Message.Contains("Corruption", StringComparison.Ordinal);

    public static InvalidDataException Corrupt(string folder, RocksDbException failure) =>
        new($"The stores in {folder} are corrupt: {failure.Message}", failure);

    public byte[]? Get(int table, ReadOnlySpan<byte> key)
    {
        Span<byte> buffer = stackalloc byte[StackBytesMax];
        try
        {
            return database.Get(FullKey(table, key, buffer));
        }
        catch (RocksDbException failure) when (IsCorruption(failure))
        {
            throw Corrupt(folder, failure);
        }
    }

    public IEnumerable<KeyValuePair<byte[], byte[]>> Scan(int table, byte[]? from, byte[]? until, bool backward)
    {
        byte[] first = NewKey(table, from);
        byte[] end = until is null ? NewKey(table + 1, null) : NewKey(table, until);
        using Iterator iterator = database.NewIterator();
        if (backward)
        {
            iterator.SeekForPrev(end);
            if (iterator.Valid() && iterator.GetKeySpan().SequenceEqual(end))
            {
                iterator.Prev();
            }
        }
        else
        {
            iterator.Seek(first);
        }

        while (iterator.Valid() && IsWithin(iterator, first, end))
        {
            yield return new KeyValuePair<byte[], byte[]>(
                iterator.GetKeySpan()[TableBytes..].ToArray(), iterator.GetValueSpan().ToArray());
            _ = backward ? iterator.Prev() : iterator.Next();
        }

        // An iterator also ends at a block that cannot be read. Throws in that case.
        try
        {
            Native.Instance.rocksdb_iter_get_error(iterator.Handle);
        }
        catch (RocksDbException failure) when (IsCorruption(failure))
        {
            throw Corrupt(folder, failure);
        }
    }

    public void Write(IReadOnlyCollection<StoredChange> changes)
    {
        // Not kept for the next call: it would keep the memory of the largest one.
        using WriteBatch batch = new();
        Span<byte> buffer = stackalloc byte[StackBytesMax];
        foreach ((int table, byte[] key, byte[]? value) in changes)
        {
            ReadOnlySpan<byte> full = FullKey(table, key, buffer);
            _ = value is null ? batch.Delete(full) : batch.Put(full, value);
        }

        // A write fails after a compaction has met a damaged block.
        try
        {
            database.Write(batch, _withoutLog);
        }
        catch (RocksDbException failure) when (IsCorruption(failure))
        {
            throw Corrupt(folder, failure);
        }
    }

    public void Dispose()
    {
        if (!_isClosed)
        {
            _isClosed = true;
            database.Dispose();
            closed();
        }
    }

    private static bool IsWithin(Iterator iterator, byte[] first, byte[] end)
    {
        ReadOnlySpan<byte> key = iterator.GetKeySpan();
        return key.SequenceCompareTo(first) >= 0 && key.SequenceCompareTo(end) < 0;
    }

    private static byte[] NewKey(int table, byte[]? key)
    {
        byte[] full = new byte[TableBytes + (key?.Length ?? 0)];
        FullKey(table, key, full);
        return full;
    }

    /// <summary>The key with the number of its table, in the buffer if there is room.</summary>
    private static ReadOnlySpan<byte> FullKey(int table, ReadOnlySpan<byte> key, Span<byte> buffer)
    {
        int length = TableBytes + key.Length;
        Span<byte> full = length <= buffer.Length ? buffer[..length] : new byte[length];
        BinaryPrimitives.WriteInt32BigEndian(full, table);
        key.CopyTo(full[TableBytes..]);
        return full;
    }
}
