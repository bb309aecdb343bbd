using System.Buffers;
using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>
/// The encrypted side of an <see cref="ITlsEngine"/>. Normally the bytes are in buffers of the reactor, which are lent
/// for one call; only what is left over is kept here. Used by one thread at a time.
/// </summary>
internal sealed class TlsWire
{
    private ReadOnlyMemory<byte> _lent;

    /// <summary>Received, and not taken by the engine yet.</summary>
    public ByteQueue Input { get; } = new();

    /// <summary>Produced by the engine, and not sent yet.</summary>
    public ByteQueue Output { get; } = new();

    /// <summary>While it is set, it takes the place of <see cref="Output"/>.</summary>
    public ArrayBufferWriter<byte>? LentOutput { get; set; }

    public bool HasInput => Input.Length > 0 || !_lent.IsEmpty;

    /// <summary>The bytes follow those of <see cref="Input"/>, until <see cref="KeepLentInput"/>.</summary>
    public void LendInput(ReadOnlyMemory<byte> bytes) => _lent = bytes;

    public void KeepLentInput()
    {
        Input.Add(_lent.Span);
        _lent = default;
    }

    /// <summary>Called by the engine. Returns 0 if there is no input.</summary>
    public int Pull(Span<byte> destination)
    {
        bool isKept = Input.Length > 0;
        ReadOnlySpan<byte> source = isKept ? Input.Span : _lent.Span;
        int count = Math.Min(source.Length, destination.Length);
        source[..count].CopyTo(destination);
        if (isKept)
        {
            Input.Remove(count);
        }
        else
        {
            _lent = _lent[count..];
        }

        return count;
    }

    /// <summary>Called by the engine.</summary>
    public void Push(ReadOnlySpan<byte> source)
    {
        if (LentOutput is { } lent)
        {
            source.CopyTo(lent.GetSpan(source.Length));
            lent.Advance(source.Length);
        }
        else
        {
            Output.Add(source);
        }
    }

    /// <summary>Sends as much of <see cref="Output"/> as the peer accepts. True if nothing is left.</summary>
    public bool TryFlush(IConnection transport)
    {
        while (Output.Length > 0 && transport.Send(Output.Span) is { Count: > 0 } sent)
        {
            Output.Remove(sent.Count);
        }

        return Output.Length == 0;
    }

    public void Clear()
    {
        Input.Clear();
        Output.Clear();
    }
}
