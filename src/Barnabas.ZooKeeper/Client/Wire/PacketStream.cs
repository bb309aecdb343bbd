using System.Buffers.Binary;
using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>Sends and receives packets, each with its length before it, on a connection. On its reactor.</summary>
internal sealed class PacketStream(IConnection transport)
{
    private const int BufferBytes = 16 << 10;

    /// <summary>What is kept of a packet that is too large: the header of a reply.</summary>
    private const int HeadBytes = 16;

    private readonly Queue<ReadOnlyMemory<byte>> _blocked = new();
    private ReadOnlyMemory<byte> _sending;
    private JuteWriter? _output;
    private byte[] _input = new byte[BufferBytes];
    private int _at;
    private int _end;
    private int _toSkip;

    /// <summary>Adds a packet to what <see cref="Flush"/> sends.</summary>
    public void Write(ReadOnlySpan<byte> header, ReadOnlySpan<byte> body) =>
        (_output ??= new JuteWriter()).Int32(header.Length + body.Length).Raw(header).Raw(body);

    /// <summary>If the connection has ended, its handler is notified later.</summary>
    public void Flush()
    {
        if (_output is not null)
        {
            _blocked.Enqueue(_output.ToArray());
            _output = null;
        }

        while (!_sending.IsEmpty || _blocked.TryDequeue(out _sending))
        {
            IoResult sent = transport.Send(_sending.Span);
            if (sent.Status == IoStatus.Closed)
            {
                return;
            }

            _sending = _sending[sent.Count..];
            if (sent.Status == IoStatus.WouldBlock || _sending.IsEmpty && _blocked.Count == 0)
            {
                transport.NotifyWhenWritable(!_sending.IsEmpty);
                return;
            }
        }
    }

    /// <summary>Reads what has arrived. The buffer grows only as it fills. False at the end of the stream.</summary>
    public bool Receive()
    {
        int kept = _end - _at;
        byte[] target = kept == _input.Length ? new byte[2 * kept]
            : kept == 0 && _input.Length > BufferBytes ? new byte[BufferBytes]
            : _input;
        if (_at > 0 || target != _input)
        {
            _input.AsSpan(_at, kept).CopyTo(target);
        }

        IoResult received = transport.Receive(target.AsSpan(kept));
        (_input, _at, _end) = (target, 0, kept + received.Count);
        return received.Status != IoStatus.Closed;
    }

    /// <summary>
    /// Takes the next packet, which is valid until <see cref="Receive"/>. Of one with more than
    /// <paramref name="bytesMax"/> only the beginning is returned, and the rest is skipped.
    /// </summary>
    /// <param name="length">The length of the whole packet.</param>
    public bool TryTake(int bytesMax, out ReadOnlyMemory<byte> packet, out int length)
    {
        int skipped = Math.Min(_toSkip, _end - _at);
        (_at, _toSkip) = (_at + skipped, _toSkip - skipped);
        packet = default;
        length = 0;
        if (_end - _at < sizeof(int))
        {
            return false;
        }

        length = BinaryPrimitives.ReadInt32BigEndian(_input.AsSpan(_at));
        if (length < 0)
        {
            throw new InvalidDataException("a packet with a negative length");
        }

        int wanted = length > bytesMax ? Math.Min(length, HeadBytes) : length;
        if (_end - _at - sizeof(int) < wanted)
        {
            return false;
        }

        packet = _input.AsMemory(_at + sizeof(int), wanted);
        _at += sizeof(int) + wanted;
        _toSkip = length - wanted;
        return true;
    }
}
