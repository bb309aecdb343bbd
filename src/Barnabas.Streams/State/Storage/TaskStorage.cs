using System.Buffers.Binary;
using System.Text;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>
/// The stores of a task on disk, with the changelog offset that each one corresponds to. Stores and offsets are written
/// atomically, so after a crash a store is restored from exactly the right offset, with either processing guarantee.
/// </summary>
internal sealed class TaskStorage : IDisposable
{
    /// <summary>
    /// Maximum age of stores that can be reused. Changelogs drop tombstones after <c>delete.retention.ms</c>, one day
    /// by default, so an older store could keep deleted keys.
    /// </summary>
    public const long AgeMaxMs = 20 * 60 * 60 * 1000;

    /// <summary>
    /// The table with metadata: the numbers of the other tables and whether they have headers, the offsets, and the
    /// time of the last commit.
    /// </summary>
    private const int MetadataTable = 0;

    /// <summary>How often a commit also writes the offsets to the checkpoint file, in milliseconds.</summary>
    private const long CheckpointIntervalMs = 1000;

    /// <summary>Size of the rows that are rewritten at a time, in memory, in bytes.</summary>
    private const int RewrittenBytesMax = 1 << 24;

    private static readonly byte[] TimeKey = [(byte)'t'];

    private readonly CheckedTables _tables;
    private readonly string? _checkpoint;
    private readonly Dictionary<string, StoredBytes> _open = new(StringComparer.Ordinal);
    private readonly Dictionary<TopicPartition, long> _offsets = [];
    private readonly List<StoredChange> _writing = [];
    private long _checkpointMs;

    /// <param name="tables">The stores and their metadata.</param>
    /// <param name="checkpoint">
    /// A file with the changelog offsets, readable without opening the stores; null for none. It can be older than the
    /// stores.
    /// </param>
    /// <param name="isGlobal">True for the global stores.</param>
    public TaskStorage(IStoredTables tables, string? checkpoint = null, bool isGlobal = false)
    {
        _tables = new CheckedTables(tables, isGlobal);
        _checkpoint = checkpoint;
    }

    /// <inheritdoc cref="CheckedTables.Damage"/>
    public StoreDamagedException? Damage => _tables.Damage;

    /// <summary>Approximate memory used by uncommitted changes, in bytes.</summary>
    public long ChangedBytes => _open.Values.Sum(static store => store.ChangedBytes);

    /// <summary>
    /// The last time at which the stores were in use and caught up with their changelogs, or their creation time if
    /// they never were; in milliseconds since the Unix epoch. Null if nothing has been committed.
    /// </summary>
    public long? CurrentMs => ReadNumber(TimeKey);

    /// <summary>
    /// Whether the changelogs have been read to their ends since the stores were opened. Until then the stores can lack
    /// deletions whose tombstones will soon be dropped, so <see cref="CurrentMs"/> is not updated.
    /// </summary>
    public bool HasCaughtUp { get; set; }

    /// <summary>Opens the content of a store.</summary>
    /// <param name="name">The name of the store.</param>
    /// <param name="withHeaders">
    /// Whether its rows begin with headers. If those on disk do not, or the other way round, they are rewritten.
    /// </param>
    public StoredBytes Open(string name, bool withHeaders = false)
    {
        if (!_open.TryGetValue(name, out StoredBytes? store))
        {
            while (!TryConvert(name, withHeaders))
            {
            }

            store = new StoredBytes(_tables, TableOf(name));
            _open.Add(name, store);
        }

        return store;
    }

    /// <summary>
    /// Does a part of the rewriting that <see cref="Open"/> would do, so that a worker can poll meanwhile. Returns
    /// whether nothing is left.
    /// </summary>
    public bool TryConvert(string name, bool withHeaders)
    {
        byte wanted = withHeaders ? (byte)1 : (byte)0;
        int table = TableOf(name);

        // What the rows are, or are being rewritten to. In this case, the first key that is left follows.
        byte[] key = MetadataKey('h', name);
        byte[] state = _tables.Get(MetadataTable, key) ?? [0];
        return (state.Length == 1 || TryRewrite(key, table, state[0], state[1..]))
            && (state[0] == wanted || TryRewrite(key, table, wanted, null));
    }

    /// <summary>Whether this store is kept on disk.</summary>
    public bool Keeps(string name) => _open.ContainsKey(name);

    /// <summary>The offset from which to continue reading a changelog; null if there is none.</summary>
    public long? OffsetOf(TopicPartition changelog)
    {
        if (_offsets.TryGetValue(changelog, out long known))
        {
            return known;
        }

        long? offset = ReadNumber(MetadataKey('o', $"{changelog}"));
        if (offset is { } found)
        {
            _offsets.Add(changelog, found);
        }

        return offset;
    }

    /// <summary>
    /// Decides from which offset a store continues to read its changelog. Clears the store if it belongs to a different
    /// or unknown topic.
    /// </summary>
    /// <param name="name">The name of the store.</param>
    /// <param name="changelog">The changelog partition.</param>
    /// <param name="topicId">The topic id of the changelog, which changes if the topic is recreated.</param>
    /// <param name="endOffset">The current end offset of the changelog.</param>
    /// <param name="nowMs">The current time in milliseconds since the Unix epoch.</param>
    /// <returns>The offset from which to read; 0 if the store was cleared.</returns>
    public long Continue(string name, TopicPartition changelog, Uuid topicId, long endOffset, long nowMs)
    {
        long offset = OffsetOf(changelog) ?? 0;
        if (TopicIdOf(changelog.Topic) == topicId && offset <= endOffset)
        {
            return offset;
        }

        // Committed at once, so that an offset of the old topic is never used for the new one.
        Clear(name);
        SetTopicId(changelog.Topic, topicId);
        Commit([KeyValuePair.Create(changelog, 0L)], nowMs);
        return 0;
    }

    /// <summary>The id of the topic from which a store was filled; null if unknown.</summary>
    public Uuid? TopicIdOf(string topic) =>
        _tables.Get(MetadataTable, MetadataKey('i', topic)) is { } id ? Uuid.Read(id) : null;

    /// <summary>Sets the id of the topic from which a store is filled. Written with the next commit.</summary>
    public void SetTopicId(string topic, Uuid id)
    {
        byte[] bytes = new byte[Uuid.Size];
        id.Write(bytes);
        _writing.Add(new StoredChange(MetadataTable, MetadataKey('i', topic), bytes));
    }

    /// <summary>Writes all changes atomically with the changelog offsets that they correspond to.</summary>
    public void Commit(IEnumerable<KeyValuePair<TopicPartition, long>> offsets, long nowMs)
    {
        foreach ((TopicPartition changelog, long offset) in offsets)
        {
            _offsets[changelog] = offset;
            _writing.Add(new StoredChange(MetadataTable, MetadataKey('o', $"{changelog}"), Bytes(offset)));
        }

        if (HasCaughtUp || CurrentMs is null)
        {
            _writing.Add(new StoredChange(MetadataTable, TimeKey, Bytes(nowMs)));
        }

        _tables.Write(new CommittedChanges(_open.Values, _writing));
        _writing.Clear();
        foreach (StoredBytes store in _open.Values)
        {
            store.Committed();
        }

        if (nowMs - _checkpointMs >= CheckpointIntervalMs)
        {
            _checkpointMs = nowMs;
            WriteCheckpoint();
        }
    }

    /// <summary>Writes the known offsets to the checkpoint file. Keeps an earlier one if none are known yet.</summary>
    public void WriteCheckpoint()
    {
        if (_checkpoint is not null && _offsets.Count > 0)
        {
            OffsetCheckpoint.Write(_checkpoint, _offsets);
        }
    }

    /// <summary>
    /// Forgets from which changelogs the stores were filled, so that <see cref="Continue"/> clears them. Stores without
    /// a changelog keep their content.
    /// </summary>
    public void ForgetChangelogs(long nowMs)
    {
        StoredChange[] changes =
        [
            .. _tables.Scan(MetadataTable, MetadataKey('i', ""), MetadataKey('j', ""), backward: false)
                .Select(static entry => new StoredChange(MetadataTable, entry.Key, null)),
            new StoredChange(MetadataTable, TimeKey, Bytes(nowMs)),
        ];
        _tables.Write(changes);
    }

    /// <summary>Deletes all entries of a store.</summary>
    public void Clear(string name)
    {
        foreach ((string open, StoredBytes store) in _open)
        {
            if (open == name || open == TimedBytes.NameOfOrder(name))
            {
                store.Clear();
            }
        }
    }

    /// <summary>Updates <see cref="CurrentMs"/> if the stores have caught up.</summary>
    public void Touch(long nowMs)
    {
        if (HasCaughtUp)
        {
            _tables.Write([new StoredChange(MetadataTable, TimeKey, Bytes(nowMs))]);
        }
    }

    public void Dispose() => _tables.Dispose();

    private int TableOf(string name)
    {
        byte[] key = MetadataKey('n', name);
        return checked((int)(ReadNumber(key) ?? NewNumber(key)));
    }

    private long NewNumber(byte[] key)
    {
        byte[] last = MetadataKey('l', "");
        long number = (ReadNumber(last) ?? MetadataTable) + 1;
        _tables.Write(
        [
            new StoredChange(MetadataTable, last, Bytes(number)),
            new StoredChange(MetadataTable, key, Bytes(number)),
        ]);
        return number;
    }

    /// <summary>Adds headers to some rows of a table, or removes them. Returns whether all rows are done.</summary>
    /// <param name="state">The metadata key of <see cref="TryConvert"/>.</param>
    /// <param name="table">The table.</param>
    /// <param name="wanted">1 for headers, 0 for none.</param>
    /// <param name="from">The first key that is left; null for all.</param>
    private bool TryRewrite(byte[] state, int table, byte wanted, byte[]? from)
    {
        List<StoredChange> changes = [];
        long bytes = 0;
        byte[]? next = null;
        foreach ((byte[] key, byte[] row) in _tables.Scan(table, from, null, backward: false))
        {
            if (bytes >= RewrittenBytesMax)
            {
                next = key;
                break;
            }

            byte[] converted = wanted == 0 ? RowHeaders.Skip(row).ToArray() : RowHeaders.Prepend([], row);
            changes.Add(new StoredChange(table, key, converted));
            bytes += key.Length + row.Length;
        }

        _tables.Write([.. changes, new StoredChange(MetadataTable, state, [wanted, .. next ?? []])]);
        return next is null;
    }

    private long? ReadNumber(byte[] key) =>
        _tables.Get(MetadataTable, key) is { } value ? BinaryPrimitives.ReadInt64BigEndian(value) : null;

    private static byte[] MetadataKey(char kind, string name) => Encoding.UTF8.GetBytes(kind + name);

    private static byte[] Bytes(long value)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, value);
        return bytes;
    }
}
