namespace Barnabas.Streams;

/// <summary>
/// Remembers that tables have turned out to be corrupt. Engines verify a block only when they read it, which may be in
/// a processor or a query that catches the exception.
/// </summary>
/// <param name="tables">The tables of the engine.</param>
/// <param name="areGlobal">True for global stores, which all workers use.</param>
internal sealed class CheckedTables(IStoredTables tables, bool areGlobal) : IStoredTables
{
    private volatile InvalidDataException? _damage;

    /// <summary>What is damaged; null as long as nothing was found. For any thread.</summary>
    public StoreDamagedException? Damage => _damage is { } damage ? Found(damage) : null;

    public byte[]? Get(int table, ReadOnlySpan<byte> key)
    {
        try
        {
            return tables.Get(table, key);
        }
        catch (InvalidDataException error)
        {
            throw Found(error);
        }
    }

    public IEnumerable<KeyValuePair<byte[], byte[]>> Scan(int table, byte[]? from, byte[]? until, bool backward)
    {
        using IEnumerator<KeyValuePair<byte[], byte[]>> rows =
            tables.Scan(table, from, until, backward).GetEnumerator();
        while (MoveNext(rows))
        {
            yield return rows.Current;
        }
    }

    public void Write(IReadOnlyCollection<StoredChange> changes)
    {
        try
        {
            tables.Write(changes);
        }
        catch (InvalidDataException error)
        {
            throw Found(error);
        }
    }

    public void Dispose() => tables.Dispose();

    private bool MoveNext(IEnumerator<KeyValuePair<byte[], byte[]>> rows)
    {
        try
        {
            return rows.MoveNext();
        }
        catch (InvalidDataException error)
        {
            throw Found(error);
        }
    }

    private StoreDamagedException Found(InvalidDataException error)
    {
        _damage ??= error;
        return new StoreDamagedException(error) { IsOfWholeApplication = areGlobal };
    }
}
