using System.Diagnostics.CodeAnalysis;
using RocksDbSharp;
using Database = RocksDbSharp.RocksDb;

namespace Barnabas.Streams.RocksDb;

/// <summary>Keeps the stores of an application on disk in RocksDB, with one database per task.</summary>
[SuppressMessage(
    "Design", "CA1001", Justification = "The memory is shared with open databases, and released after the last one.")]
public sealed class RocksDbEngine : IStoreEngine
{
    private const int BloomBitsPerKey = 10;

    /// <summary>
    /// The greatest step in which a write buffer grows, in bytes. Small, because each database takes at least one step,
    /// and hundreds of them must not reach the limit with almost no content.
    /// </summary>
    private const long WriteBufferStepMax = 64 * 1024;

    private readonly long _writeBufferBytes;
    private readonly Action<DbOptions>? _configure;
    private readonly Cache _cache;
    private readonly WriteBuffers _buffers;

    /// <summary>Creates an engine, whose databases share its memory.</summary>
    /// <param name="cacheBytes">
    /// Memory for all databases of this engine together, in bytes: the block cache, of which write buffers are a part.
    /// Default 64 MiB. It grows with the write buffers.
    /// </param>
    /// <param name="writeBufferBytes">
    /// How much of it write buffers can use, in bytes; beyond that they are written to files. After a crash, their
    /// content is restored from the changelogs. Default 16 MiB, and at least 2 MiB for each open database: with less,
    /// hundreds of databases would write tiny files.
    /// </param>
    /// <param name="configure">
    /// Adjusts the options of each database, such as the compression. Null for no change.
    /// </param>
    public RocksDbEngine(
        long cacheBytes = 64 * 1024 * 1024,
        long writeBufferBytes = 16 * 1024 * 1024,
        Action<DbOptions>? configure = null)
    {
        _writeBufferBytes = writeBufferBytes;
        _configure = configure;
        _cache = Cache.CreateLru((ulong)cacheBytes);
        _buffers = new WriteBuffers(writeBufferBytes, _cache, cacheBytes);
    }

    /// <inheritdoc/>
    public IStoredTables Open(string folder)
    {
        Directory.CreateDirectory(folder);
        DbOptions options = new DbOptions().SetCreateIfMissing(true)
            .SetWriteBufferSize((ulong)_writeBufferBytes)
            .SetArenaBlockSize((ulong)Math.Min(WriteBufferStepMax, _writeBufferBytes / 8))
            .SetMaxWriteBufferNumber(2)
            .SetCompression(Compression.No)
            .SetKeepLogFileNum(1)
            .SetBlockBasedTableFactory(new BlockBasedTableOptions()
                .SetBlockCache(_cache)
                .SetCacheIndexAndFilterBlocks(true)
                .SetPinL0FilterAndIndexBlocksInCache(true)
                .SetFilterPolicy(BloomFilterPolicy.Create(BloomBitsPerKey, false)));
        _buffers.Limit(options);
        _configure?.Invoke(options);
        try
        {
            RocksDbTables tables = new(Database.Open(options, folder), folder, _buffers.Closed);
            _buffers.Opened();
            return tables;
        }
        catch (RocksDbException failure) when (RocksDbTables.IsCorruption(failure))
        {
            throw RocksDbTables.Corrupt(folder, failure);
        }
    }
}
