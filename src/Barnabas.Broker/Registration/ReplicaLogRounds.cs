using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Divides the reports of logs without a leader among heartbeats. They are repeated for as long as there are any, so a
/// new controller gets them, too.
/// </summary>
internal sealed class ReplicaLogRounds
{
    /// <summary>About half a megabyte.</summary>
    private const int PerHeartbeatMax = 10_000;

    private BrokerHeartbeatRequest.ReplicaLog[] _reports = [];
    private int _next;
    private int _unsent;

    /// <summary>True until each report was sent once after the last change.</summary>
    public bool IsUrgent => _unsent > 0;

    public void Set(BrokerHeartbeatRequest.ReplicaLog[] reports)
    {
        _reports = reports;
        Repeat();
    }

    /// <summary>The controller may decide differently now.</summary>
    public void Repeat() => _unsent = _reports.Length;

    /// <summary>The reports for the next heartbeat.</summary>
    public List<BrokerHeartbeatRequest.ReplicaLog> Take()
    {
        int count = Math.Min(_reports.Length, PerHeartbeatMax);
        List<BrokerHeartbeatRequest.ReplicaLog> taken = new(count);
        while (taken.Count < count)
        {
            _next = _next < _reports.Length ? _next : 0;
            taken.Add(_reports[_next++]);
        }

        _unsent = Math.Max(0, _unsent - count);
        return taken;
    }
}
