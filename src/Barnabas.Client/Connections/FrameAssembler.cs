using System.Buffers.Binary;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Splits the byte stream of a connection into frames: a four-byte length, followed by that many bytes. Does no I/O:
/// the caller reads from the socket into <see cref="Space"/> and then calls <see cref="Received"/>. Not thread-safe.
/// </summary>
/// <remarks>
/// The announced length alone never causes a large allocation [M38]: the array of a frame starts with at most
/// <see cref="FirstBytes"/> and grows by at most a factor of four each time it has been filled. So memory ≤ 4 ×
/// received bytes + <see cref="FirstBytes"/>. A small frame gets its own array; a large frame reuses an array of
/// <see cref="ResponseBuffers"/> if one fits.
/// </remarks>
internal sealed class FrameAssembler(int frameBytesMax, ResponseBuffers buffers)
{
    /// <summary>1 MiB: a typical fetch of 1 MiB per partition makes the array grow at most once.</summary>
    internal const int FirstBytes = 1024 * 1024;

    private const int PrefixBytes = sizeof(int);
    private const int ReceiveBytes = 64 * 1024;

    /// <summary>The length that the first bytes of an HTTP response would be.</summary>
    private const int HttpResponse = 0x48545450;

    // Receive buffer for small frames. A frame that does not fit into it gets its own array immediately.
    private readonly byte[] _buffer = new byte[ReceiveBytes];
    private int _start;
    private int _end;
    private byte[]? _frame;
    private int _frameLength;
    private int _frameFilled;

    /// <summary>The number of bytes that will certainly come: the rest of a large frame, or one.</summary>
    public int Missing => _frame is null ? 1 : _frameLength - _frameFilled;

    /// <summary>The memory to receive into next; never empty.</summary>
    public Memory<byte> Space()
    {
        if (_frame is not null)
        {
            if (_frameFilled == _frame.Length)
            {
                byte[] larger = buffers.Take(_frameLength, (int)Math.Min(4L * _frame.Length, _frameLength));
                _frame.CopyTo(larger.AsSpan());
                buffers.Return(_frame);
                _frame = larger;
            }

            return _frame.AsMemory(_frameFilled, Math.Min(_frame.Length, _frameLength) - _frameFilled);
        }

        if (_start > 0)
        {
            // At most a length prefix and one small frame remain to be copied.
            _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
            _end -= _start;
            _start = 0;
        }

        return _buffer.AsMemory(_end);
    }

    public void Received(int count)
    {
        if (_frame is not null)
        {
            _frameFilled += count;
            Invariant.That(_frameFilled <= _frameLength);
        }
        else
        {
            _end += count;
        }
    }

    /// <summary>
    /// Takes the next complete frame, without its length prefix. Returns false if more bytes must be received first.
    /// </summary>
    /// <exception cref="KafkaException">The length is negative or exceeds the limit.</exception>
    public bool TryTake(out ReceivedFrame frame)
    {
        frame = default;
        if (_frame is not null)
        {
            if (_frameFilled < _frameLength)
            {
                return false;
            }

            frame = new ReceivedFrame(_frame, _frameLength, IsLarge: true);
            _frame = null;
            return true;
        }

        int available = _end - _start;
        if (available < PrefixBytes)
        {
            return false;
        }

        int length = BinaryPrimitives.ReadInt32BigEndian(_buffer.AsSpan(_start));
        if (length == HttpResponse)
        {
            throw new KafkaException(
                ErrorCode.UnsupportedVersion, "this address answers with HTTP: it is not that of a Kafka listener");
        }

        if (length < 0 || length > frameBytesMax)
        {
            throw new KafkaException(
                ErrorCode.CorruptMessage,
                    $"the response has {length} bytes, but ClientOptions.ResponseBytesMax is {frameBytesMax}");
        }

        int present = Math.Min(available - PrefixBytes, length);
        if (present < length && length <= _buffer.Length - PrefixBytes)
        {
            return false;
        }

        byte[] bytes = present == length
            ? GC.AllocateUninitializedArray<byte>(length)
            : buffers.Take(length, Math.Max(present, Math.Min(length, FirstBytes)));
        _buffer.AsSpan(_start + PrefixBytes, present).CopyTo(bytes);
        _start += PrefixBytes + present;
        if (present == length)
        {
            buffers.ReleaseOne();
            frame = new ReceivedFrame(bytes, length, IsLarge: false);
            return true;
        }

        _frame = bytes;
        _frameLength = length;
        _frameFilled = present;
        return false;
    }
}
