namespace Barnabas.Tiering;

/// <summary>The sizes of a <see cref="ChunkCache"/>.</summary>
public sealed record ChunkCacheOptions(long Bytes = 64 << 20, int ChunkBytes = 4 << 20, int ReadAheadBytes = 24 << 20);
