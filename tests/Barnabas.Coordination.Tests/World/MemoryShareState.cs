using Barnabas.Kernel;

namespace Barnabas.Coordination.Tests;

/// <summary>The share coordinators and the leaders of partitions, as a group coordinator sees them.</summary>
internal sealed class MemoryShareState : IShareStatePersister, IPartitionEnds
{
    private readonly Queue<Action> _waiting = new();

    public Dictionary<SharePartitionKey, ShareStateResult> States { get; } = [];

    /// <summary>Partitions that are not in it have no leader.</summary>
    public Dictionary<TopicPartition, long> Ends { get; } = [];

    public bool IsStuck { get; set; }

    /// <summary>Operations on this partition of any topic fail.</summary>
    public int? FailingPartition { get; set; }

    /// <summary>Returns true if it did anything.</summary>
    public bool Run()
    {
        bool runs = !IsStuck && _waiting.Count > 0;
        while (runs && _waiting.TryDequeue(out Action? operation))
        {
            operation();
        }

        return runs;
    }

    public void Initialize(SharePartitionKey key, int stateEpoch, long startOffset, Action<ShareStateResult> done) =>
        Later(key, done, () => States[key] = ShareStateResult.Success with
        {
            StateEpoch = stateEpoch,
            StartOffset = startOffset,
            DeliveryCompleteCount = 0,
        });

    public void Delete(SharePartitionKey key, Action<ShareStateResult> done) => Later(key, done, () =>
    {
        States.Remove(key);
        return ShareStateResult.Success;
    });

    public void ReadSummary(SharePartitionKey key, Action<ShareStateResult> done) =>
        Later(key, done, () => States.GetValueOrDefault(key, ShareStateResult.Success));

    public void Read(SharePartitionKey key, int leaderEpoch, Action<ShareStateResult> done) =>
        Assert.Fail("Only leaders of partitions read the state.");

    public void Write(SharePartitionKey key, ShareStateUpdate update, Action<ShareStateResult> done) =>
        Assert.Fail("Only leaders of partitions write the state.");

    public void Read(IReadOnlyList<(TopicPartition Partition, Action<(ErrorCode Error, Offset End)> Done)> partitions)
    {
        foreach ((TopicPartition partition, Action<(ErrorCode, Offset)> done) in partitions)
        {
            done(Ends.TryGetValue(partition, out long end)
                ? (ErrorCode.None, new Offset(end))
                : (ErrorCode.LeaderNotAvailable, Offset.None));
        }
    }

    private void Later(SharePartitionKey key, Action<ShareStateResult> done, Func<ShareStateResult> operation) =>
        _waiting.Enqueue(() =>
            done(key.Partition == FailingPartition ? new(ErrorCode.CoordinatorNotAvailable, "away") : operation()));
}
