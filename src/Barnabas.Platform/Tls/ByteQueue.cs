using System.Buffers;

namespace Barnabas.Platform;

/// <summary>Encrypted bytes that wait. It holds no memory while it is empty.</summary>
internal sealed class ByteQueue
{
    private byte[] _bytes = [];
    private int _start;
    private int _end;

    public int Length => _end - _start;

    public ReadOnlySpan<byte> Span => _bytes.AsSpan(_start, Length);

    public void Add(ReadOnlySpan<byte> more)
    {
        if (more.Length > _bytes.Length - _end)
        {
            int length = Length;
            byte[] larger = ArrayPool<byte>.Shared.Rent(length + more.Length);
            Span.CopyTo(larger);
            Clear();
            (_bytes, _end) = (larger, length);
        }

        more.CopyTo(_bytes.AsSpan(_end));
        _end += more.Length;
    }

    public void Remove(int count)
    {
        _start += count;
        if (_start == _end)
        {
            Clear();
        }
    }

    public void Clear()
    {
        if (_bytes.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
        }

        (_bytes, _start, _end) = ([], 0, 0);
    }
}
