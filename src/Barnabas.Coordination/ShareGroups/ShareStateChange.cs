using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>The initialization or deletion of share partitions of one group at their share coordinators.</summary>
/// <param name="stateEpoch">The epoch of the new state; null for a deletion.</param>
internal sealed class ShareStateChange(ShareStateChanges owner, string groupId, int? stateEpoch)
{
    public string GroupId { get; } = groupId;

    public int? StateEpoch { get; } = stateEpoch;

    /// <summary>True if an administrator has requested it. Then the group stays empty until it has ended.</summary>
    public bool IsRequested { get; init; }

    public SortedDictionary<Uuid, Topic> Topics { get; } = [];

    public ShareStateChanges Owner { get; } = owner;

    /// <summary>The first error of any partition; null if there was none.</summary>
    public ShareStateResult? Failure => Topics.Values.Select(static topic => topic.Failure).FirstOrDefault(
        static failure => failure is not null);

    /// <summary>Asks the share coordinators.</summary>
    /// <param name="done">Called on any thread when all have answered.</param>
    public void Send(IShareStatePersister persister, Action done)
    {
        var responses = new Countdown(done);
        foreach ((Uuid topicId, Topic topic) in Topics)
        {
            foreach ((int partition, long startOffset) in topic.StartOffsets)
            {
                var key = new SharePartitionKey(GroupId, topicId, partition);
                Action<ShareStateResult> onResponse = responses.Expect<ShareStateResult>(result => Note(topic, result));
                if (StateEpoch is { } epoch)
                {
                    persister.Initialize(key, epoch, startOffset, onResponse);
                }
                else
                {
                    persister.Delete(key, onResponse);
                }
            }
        }

        responses.Close();
    }

    private void Note(Topic topic, ShareStateResult result)
    {
        // The share coordinators delete the state of a deleted topic by themselves.
        if (result.Error != ErrorCode.None
            && (StateEpoch is not null || result.Error != ErrorCode.UnknownTopicOrPartition))
        {
            topic.Failure ??= result;
        }
    }

    /// <summary>The partitions of one topic. The change has failed for all of them if it has for one.</summary>
    internal sealed class Topic(string name)
    {
        public string Name { get; } = name;

        /// <summary>By partition; not used by a deletion.</summary>
        public SortedDictionary<int, long> StartOffsets { get; } = [];

        public ShareStateResult? Failure { get; set; }

        public ShareTopic Partitions => new(Name, [.. StartOffsets.Keys]);
    }
}
