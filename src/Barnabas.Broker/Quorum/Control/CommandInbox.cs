using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;

using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Commands that wait for the next turn of the controller. <see cref="TryAdd"/> from any thread.</summary>
internal sealed class CommandInbox(int commandsMax)
{
    private readonly ConcurrentQueue<PendingCommand> _waiting = new();
    private int _count;

    public bool IsEmpty => _waiting.IsEmpty;

    public int Count => Volatile.Read(ref _count);

    /// <summary>Returns false and fails the command if too many are waiting.</summary>
    public bool TryAdd(in PendingCommand command)
    {
        if (Interlocked.Increment(ref _count) > commandsMax)
        {
            Interlocked.Decrement(ref _count);
            command.Fail(ErrorCode.RequestTimedOut, "The controller has too many commands waiting.");
            return false;
        }

        _waiting.Enqueue(command);
        return true;
    }

    public bool TryTake([MaybeNullWhen(false)] out PendingCommand command)
    {
        if (!_waiting.TryDequeue(out command))
        {
            return false;
        }

        Interlocked.Decrement(ref _count);
        return true;
    }

    public void FailAll(ErrorCode error, string message)
    {
        while (TryTake(out PendingCommand command))
        {
            command.Fail(error, message);
        }
    }
}
