namespace Barnabas.Client;

/// <summary>What the buffer of a producer contains.</summary>
/// <param name="Bytes">The memory in use.</param>
/// <param name="Records">The records that are not acknowledged yet.</param>
/// <param name="Blocked">The records that wait for memory.</param>
internal readonly record struct BufferUsage(long Bytes, long Records, int Blocked);
