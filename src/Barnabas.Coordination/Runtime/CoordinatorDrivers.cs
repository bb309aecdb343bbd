namespace Barnabas.Coordination;

/// <summary>
/// Spreads the partitions of a coordinator over several mailboxes. Each mailbox has a driver and a runtime of its own,
/// and they share only counters. From any thread.
/// </summary>
internal sealed class CoordinatorDrivers<TShard>(IEnumerable<CoordinatorDriver<TShard>> drivers)
    where TShard : class, ICoordinatorShard
{
    private readonly CoordinatorDriver<TShard>[] _drivers = [.. drivers];
    private uint _turn;

    public CoordinatorDriver<TShard> Of(int partition) => _drivers[(uint)partition % _drivers.Length];

    /// <summary>Each driver in turn, for work whose partition is not known yet.</summary>
    public CoordinatorDriver<TShard> Next() => _drivers[Interlocked.Increment(ref _turn) % _drivers.Length];

    public void Start() => Array.ForEach(_drivers, static driver => driver.Start());

    public void Stop() => Array.ForEach(_drivers, static driver => driver.Stop());

    public void OnDeleted() => Array.ForEach(_drivers, static driver => driver.OnDeleted());

    public void Submit(CoordinatorCall<TShard> call) => Of(call.Partition).Submit(call);

    public void SubmitShort(CoordinatorCall<TShard> call) => Of(call.Partition).SubmitShort(call);
}
