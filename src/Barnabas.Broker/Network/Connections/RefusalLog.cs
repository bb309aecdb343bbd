using System.Net;

using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Logs why connections are refused or closed: at most once in <see cref="Interval"/> for each kind of refusal, so that
/// peers cannot fill the log. Shared by the listeners of a node. From any thread.
/// </summary>
internal sealed class RefusalLog(Action<string> write)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (MonotonicTime Next, long Skipped)> _byKind = [];

    public void Report(Refusal refusal, string listener, IPEndPoint remote, MonotonicTime now)
    {
        long skipped;
        lock (_lock)
        {
            bool isKnown = _byKind.TryGetValue(refusal.Kind, out (MonotonicTime Next, long Skipped) last);
            if (isKnown && now < last.Next)
            {
                _byKind[refusal.Kind] = (last.Next, last.Skipped + 1);
                return;
            }

            skipped = last.Skipped;
            _byKind[refusal.Kind] = (now + Interval, 0);
        }

        string more = skipped == 0 ? "" : $" ({skipped} more like this since the last message)";
        write($"Closed the connection from {remote} on listener {listener}: {refusal.Reason}{more}");
    }
}
