namespace Barnabas.Client;

/// <summary>
/// Reuses one buffer between records, so that serialization does not allocate. Threads that serialize concurrently
/// allocate their own buffers, of which one is kept.
/// </summary>
internal sealed class SerializationBuffers
{
    private const int FirstBytes = 1024;

    // A buffer that has grown beyond this for a large record is not kept.
    private const int KeptBytesMax = 128 * 1024;

    private SerializationBuffer? _kept;

    public SerializationBuffer Rent() =>
        Interlocked.Exchange(ref _kept, null) ?? new SerializationBuffer(FirstBytes);

    public void Return(SerializationBuffer buffer)
    {
        if (buffer.Bytes.Capacity <= KeptBytesMax)
        {
            buffer.Clear();
            Volatile.Write(ref _kept, buffer);
        }
    }
}
