using Barnabas.Kernel;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// Syncs the logs that a follower's next fetch waits for. Each is a work item of its own, so that they are synced on
/// several threads and the file system can combine them in one journal commit.
/// </summary>
/// <param name="whenDone">Called on the reactor, with all partitions and with those that failed.</param>
internal sealed class FollowerFlush(
    List<Partition> partitions,
    IMailbox reactor,
    Action<List<Partition>, List<Partition>> whenDone) : WorkItem
{
    private readonly bool[] _succeeded = new bool[partitions.Count];
    private int _pending = partitions.Count;

    public void Start(IMailbox blocking)
    {
        for (int i = 0; i < partitions.Count; i++)
        {
            int index = i;
            blocking.Post(new ActionItem(() => Sync(index)));
        }
    }

    public override void Run() => whenDone(partitions, [.. partitions.Where((_, index) => !_succeeded[index])]);

    private void Sync(int index)
    {
        try
        {
            _succeeded[index] = partitions[index].Log.FlushRecords() == ErrorCode.None;
        }
        finally
        {
            if (Interlocked.Decrement(ref _pending) == 0)
            {
                reactor.Post(this);
            }
        }
    }
}
