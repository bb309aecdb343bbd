namespace Barnabas.Cli;

/// <summary>
/// Splits a stream into lines that end with LF, CR LF, or CR. The last line may have no line end. A byte order mark at
/// the beginning is not part of the first line. Lines are slices of the buffer, valid until the next
/// <see cref="FillAsync"/>.
/// </summary>
/// <param name="lineBytesMax">The producer's <c>max.request.size</c>: a longer line could not be sent.</param>
internal sealed class LineSplitter(Stream input, int lineBytesMax)
{
    // Larger than the capacity of a pipe (64 KiB), to read with few calls.
    private byte[] _buffer = new byte[256 * 1024];
    private int _start;
    private int _end;

    // The bytes after _start that are known to have no line end, so that a long line is searched only once.
    private int _searched;
    private bool _ended;
    private bool _skipLineFeed;
    private bool _hasBegun;

    private static ReadOnlySpan<byte> ByteOrderMark => [0xEF, 0xBB, 0xBF];

    /// <summary>The number of lines that were returned.</summary>
    public long Count { get; private set; }

    /// <summary>
    /// Returns the next line without its line end; false if more data is needed, or at the end of the input.
    /// </summary>
    /// <exception cref="CommandFailure">The line is too long.</exception>
    public bool TryNext(out ReadOnlyMemory<byte> line)
    {
        line = default;
        if (!_hasBegun && !TryBegin())
        {
            return false;
        }

        if (_skipLineFeed && _start < _end)
        {
            // The LF of a CR LF whose CR was the last byte of the previous read.
            _start += _buffer[_start] == (byte)'\n' ? 1 : 0;
            _skipLineFeed = false;
        }

        int from = _start + _searched;
        int found = _buffer.AsSpan(from, _end - from).IndexOfAny((byte)'\n', (byte)'\r');
        int length = found < 0 ? _end - _start : _searched + found;
        if (length > lineBytesMax)
        {
            throw TooLong();
        }

        if (found < 0 && (!_ended || length == 0))
        {
            _searched = length;
            return false;
        }

        line = _buffer.AsMemory(_start, length);
        _skipLineFeed = found >= 0 && _buffer[_start + length] == (byte)'\r';
        _start += found < 0 ? length : length + 1;
        _searched = 0;
        Count++;
        return true;
    }

    private CommandFailure TooLong() => new(
        $"Line {Count + 1} is longer than max.request.size ({lineBytesMax} bytes). It and the lines after it were not "
        + "sent. Raise the limit with --command-property, and max.message.bytes of the topic with it.");

    /// <summary>Skips a byte order mark. False if more data is needed to decide whether there is one.</summary>
    private bool TryBegin()
    {
        ReadOnlySpan<byte> first = _buffer.AsSpan(_start, Math.Min(_end - _start, ByteOrderMark.Length));
        if (!_ended && first.Length < ByteOrderMark.Length && ByteOrderMark.StartsWith(first))
        {
            return false;
        }

        _hasBegun = true;
        _start += first.SequenceEqual(ByteOrderMark) ? ByteOrderMark.Length : 0;
        return true;
    }

    /// <summary>
    /// Reads more data; false at the end of the input, after which <see cref="TryNext"/> may return one last line.
    /// </summary>
    public async ValueTask<bool> FillAsync(CancellationToken cancellation)
    {
        if (_start > 0)
        {
            _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
            _end -= _start;
            _start = 0;
        }

        if (_end == _buffer.Length)
        {
            // Room for the longest line, a byte order mark and a line end.
            long limit = Math.Min(lineBytesMax + 4L, Array.MaxLength);
            if (_buffer.Length >= limit)
            {
                throw TooLong();
            }

            Array.Resize(ref _buffer, (int)Math.Min(2L * _buffer.Length, limit));
        }

        int count = await input.ReadAsync(_buffer.AsMemory(_end), cancellation).ConfigureAwait(false);
        _end += count;
        _ended = count == 0;
        return !_ended;
    }
}
