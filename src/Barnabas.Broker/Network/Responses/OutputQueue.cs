using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// The responses of a connection that can be sent now, in order. Belongs to the reactor of the connection.
/// </summary>
/// <remarks>
/// Invariant: <see cref="MemoryBytes"/> counts all responses in memory, including those that still wait for an earlier
/// one. It is compared with the outbound limit.
/// </remarks>
internal sealed class OutputQueue(IConnection transport, ReactorWorkspace workspace)
{
    private OutputBuffer? _first;
    private OutputBuffer? _last;

    /// <summary>The peer did not accept everything at the last <see cref="Flush"/>.</summary>
    public bool IsBlocked { get; private set; }

    public long MemoryBytes { get; private set; }

    /// <summary>Everything was sent.</summary>
    public bool IsEmpty => _first is null;

    /// <summary>The buffer for the next response.</summary>
    public OutputBuffer Tail()
    {
        // While the first buffer is being sent, further responses are written to another one, so that the sent bytes
        // can be released soon.
        if (_last is null || (IsBlocked && ReferenceEquals(_first, _last)))
        {
            Append(workspace.RentOutput());
        }

        return _last!;
    }

    public void Append(OutputBuffer output)
    {
        if (_last is null)
        {
            _first = output;
        }
        else
        {
            _last.Next = output;
        }

        _last = output;
    }

    /// <summary>Counts the memory of a response.</summary>
    public void Charge(int memoryBytes) => MemoryBytes += memoryBytes;

    /// <summary>
    /// Sends as much as the peer accepts: Done if that was everything, WouldBlock if not, Closed if the connection has
    /// ended.
    /// </summary>
    public IoStatus Flush()
    {
        IsBlocked = false;
        while (_first is { } output)
        {
            int before = output.MemoryBytes;
            IoStatus status = output.SendTo(transport);
            MemoryBytes -= before - output.MemoryBytes;
            if (status != IoStatus.Done)
            {
                IsBlocked = status == IoStatus.WouldBlock;
                return status;
            }

            _first = output.Next;
            if (_first is null)
            {
                _last = null;
            }

            workspace.Return(output);
        }

        return IoStatus.Done;
    }

    /// <summary>Releases everything without sending it.</summary>
    public void Clear()
    {
        while (_first is { } output)
        {
            _first = output.Next;
            workspace.Return(output);
        }

        _last = null;
        MemoryBytes = 0;
    }
}
