using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>An object with whole batches. Its checksum also covers their offsets and epochs.</summary>
public sealed record SavedChunk(string Name, Offset End, int Size, uint Crc);
