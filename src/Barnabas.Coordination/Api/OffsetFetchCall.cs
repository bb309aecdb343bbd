using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// OffsetFetch, versions 1 to 10: one group up to version 7, several from version 8, topics by id from version 10.
/// Errors are reported per partition in version 1, for the whole response up to version 7, and per group from version
/// 8.
/// </summary>
internal sealed class OffsetFetchCall(
    CoordinatorDrivers<GroupShard> drivers,
    ICoordinatorLog log,
    int partitions,
    OffsetFetchRequest request,
    RequestContext context,
    ICoordinatorTopics topics,
    IReplyTo<OffsetFetchResponse> receiver)
    : GatheringCall<GroupShard, OffsetFetchResponse>(drivers, receiver, new OffsetFetchResponse())
{
    private const short FirstVersionWithTopLevelError = 2;
    private const short FirstVersionWithGroups = 8;
    private const short FirstVersionWithTopicIds = 10;

    /// <summary>Finding so many offsets takes about 1 ms.</summary>
    private const int PartitionsPerPart = 1000;

    /// <summary>See <see cref="GroupCoordinatorOptions.MayMissDeletions"/>.</summary>
    public required Func<bool> MayMissDeletions { get; init; }

    /// <summary>See <see cref="GroupCoordinatorOptions.PendingDeletions"/>.</summary>
    public required Func<Predicate<string>?> PendingDeletions { get; init; }

    private OffsetFetchRequest Request => request;

    private short ApiVersion => context.ApiVersion;

    private ICoordinatorLog Log => log;

    protected override IEnumerable<CoordinatorCall<GroupShard>> Parts()
    {
        if (context.ApiVersion < FirstVersionWithGroups)
        {
            var only = new OffsetFetchRequest.OffsetFetchRequestGroup { GroupId = request.GroupId };
            IEnumerable<OffsetFetchRequest.OffsetFetchRequestTopics>? named = request.Topics?.Select(
                static topic => new OffsetFetchRequest.OffsetFetchRequestTopics
                {
                    Name = topic.Name,
                    PartitionIndexes = topic.PartitionIndexes,
                });
            foreach (FetchPart part in PartsOf(only, 0, named))
            {
                yield return part;
            }

            yield break;
        }

        for (int i = 0; i < request.Groups.Count; i++)
        {
            OffsetFetchRequest.OffsetFetchRequestGroup group = request.Groups[i];
            Response.Groups.Add(new OffsetFetchResponse.OffsetFetchResponseGroup { GroupId = group.GroupId });
            foreach (FetchPart part in PartsOf(group, i, group.Topics))
            {
                yield return part;
            }
        }
    }

    /// <summary>One part, or several if the group's partitions are too many for one turn.</summary>
    private IEnumerable<FetchPart> PartsOf(
        OffsetFetchRequest.OffsetFetchRequestGroup group,
        int place,
        IEnumerable<OffsetFetchRequest.OffsetFetchRequestTopics>? named)
    {
        OffsetFetchRequest.OffsetFetchRequestGroup slice = SliceOf(group);
        if (named is null)
        {
            slice.Topics = null;
            var walk = new OffsetWalk(group.GroupId, PartitionsPerPart);
            do
            {
                walk.HasMore = false;
                yield return new FetchPart(this, partitions, slice, place, walk);
            }
            while (walk.HasMore);

            yield break;
        }

        int count = 0;
        foreach (OffsetFetchRequest.OffsetFetchRequestTopics topic in named)
        {
            int at = 0;
            do
            {
                if (count >= PartitionsPerPart)
                {
                    yield return new FetchPart(this, partitions, slice, place) { Weight = count };
                    slice = SliceOf(group);
                    count = 0;
                }

                int taken = Math.Min(PartitionsPerPart - count, topic.PartitionIndexes.Count - at);
                slice.Topics!.Add(taken == topic.PartitionIndexes.Count ? topic : new()
                {
                    Name = topic.Name,
                    TopicId = topic.TopicId,
                    PartitionIndexes = topic.PartitionIndexes.GetRange(at, taken),
                });
                at += taken;
                count += Math.Max(1, taken);
            }
            while (at < topic.PartitionIndexes.Count);
        }

        yield return new FetchPart(this, partitions, slice, place) { Weight = Math.Max(1, count) };
    }

    private static OffsetFetchRequest.OffsetFetchRequestGroup SliceOf(
        OffsetFetchRequest.OffsetFetchRequestGroup group) =>
        new() { GroupId = group.GroupId, MemberId = group.MemberId, MemberEpoch = group.MemberEpoch, Topics = [] };

    /// <summary>Adds what one part found; an error concerns the whole group.</summary>
    private void Add(int place, OffsetFetchResponse.OffsetFetchResponseGroup part)
    {
        if (context.ApiVersion < FirstVersionWithGroups)
        {
            AddSingle(part);
            return;
        }

        OffsetFetchResponse.OffsetFetchResponseGroup whole = Response.Groups[place];
        if (part.ErrorCode != 0)
        {
            Response.Groups[place] = part;
        }
        else if (whole.ErrorCode == 0)
        {
            if (part.Topics is [var first, ..]
                && whole.Topics is [.., var last]
                && last.Name == first.Name
                && last.TopicId == first.TopicId)
            {
                // A topic whose partitions are in two parts.
                last.Partitions.AddRange(first.Partitions);
                part.Topics.RemoveAt(0);
            }

            whole.Topics.AddRange(part.Topics);
        }
    }

    private void AddSingle(OffsetFetchResponse.OffsetFetchResponseGroup part)
    {
        if (part.ErrorCode != 0)
        {
            Response.ErrorCode = part.ErrorCode;
            Response.Topics.Clear();
        }

        foreach (OffsetFetchResponse.OffsetFetchResponseTopics topic in Response.ErrorCode == 0 ? part.Topics : [])
        {
            bool isContinued = ReferenceEquals(topic, part.Topics[0]);
            if (!isContinued || Response.Topics is not [.., var single] || single.Name != topic.Name)
            {
                single = new OffsetFetchResponse.OffsetFetchResponseTopic { Name = topic.Name };
                Response.Topics.Add(single);
            }

            foreach (OffsetFetchResponse.OffsetFetchResponsePartitions partition in topic.Partitions)
            {
                single.Partitions.Add(new OffsetFetchResponse.OffsetFetchResponsePartition
                {
                    PartitionIndex = partition.PartitionIndex,
                    CommittedOffset = partition.CommittedOffset,
                    CommittedLeaderEpoch = partition.CommittedLeaderEpoch,
                    Metadata = partition.Metadata,
                    ErrorCode = partition.ErrorCode,
                });
            }
        }
    }

    /// <summary>Resolves topic ids; unknown ones are removed and answered here.</summary>
    private List<OffsetFetchResponse.OffsetFetchResponseTopics> TakeUnknownTopics(
        OffsetFetchRequest.OffsetFetchRequestGroup group)
    {
        var unknown = new List<OffsetFetchResponse.OffsetFetchResponseTopics>();
        if (context.ApiVersion < FirstVersionWithTopicIds || group.Topics is null)
        {
            return unknown;
        }

        var known = new List<OffsetFetchRequest.OffsetFetchRequestTopics>(group.Topics.Count);
        foreach (OffsetFetchRequest.OffsetFetchRequestTopics topic in group.Topics)
        {
            if (topics.TryGetName(topic.TopicId, out string? name))
            {
                topic.Name = name;
                known.Add(topic);
            }
            else
            {
                unknown.Add(Failed(topic, ErrorCode.UnknownTopicId));
            }
        }

        group.Topics = known;
        return unknown;
    }

    /// <summary>In versions with ids only, deleted topics cannot be returned.</summary>
    private void RemoveDeletedTopics(OffsetFetchResponse.OffsetFetchResponseGroup group)
    {
        if (context.ApiVersion >= FirstVersionWithTopicIds)
        {
            group.Topics.RemoveAll(static topic => topic.TopicId.IsZero);
        }
    }

    private static OffsetFetchResponse.OffsetFetchResponseTopics Failed(
        OffsetFetchRequest.OffsetFetchRequestTopics topic, ErrorCode error)
    {
        var failed = new OffsetFetchResponse.OffsetFetchResponseTopics { Name = topic.Name, TopicId = topic.TopicId };
        foreach (int partition in topic.PartitionIndexes)
        {
            failed.Partitions.Add(new OffsetFetchResponse.OffsetFetchResponsePartitions
            {
                PartitionIndex = partition,
                CommittedOffset = -1,
                CommittedLeaderEpoch = -1,
                Metadata = "",
                ErrorCode = (short)error,
            });
        }

        return failed;
    }

    private sealed class FetchPart(
        OffsetFetchCall whole,
        int partitions,
        OffsetFetchRequest.OffsetFetchRequestGroup group,
        int place,
        OffsetWalk? all = null)
        : Part(whole, GroupPartition.Of(group.GroupId, partitions))
    {
        private OffsetFetches? _fetches;

        /// <summary>What was read from the latest state; null after an error.</summary>
        private List<OffsetFetchResponse.OffsetFetchResponseTopics>? _read;

        public override bool HoldsAt(long committed) =>
            _read is not null && _fetches!.AreSettled(group.GroupId, _read, isAll: all is not null, committed);

        public override ErrorCode Check() =>
            whole.MayMissDeletions() ? ErrorCode.CoordinatorLoadInProgress : ErrorCode.None;

        protected override CoordinatorResult ExecutePart(GroupShard shard, CoordinatorTime now, long committed)
        {
            // With RequireStable the response waits until the latest offsets are committed; otherwise the committed
            // offsets are returned immediately.
            bool requireStable = whole.Request.RequireStable;
            bool isConfirmed = whole.Log.IsConfirmed(Partition, now.Monotonic);
            long epoch = requireStable || !isConfirmed ? SnapshotRegistry.Latest : committed;
            // Before the read, since a deletion may be applied during it.
            Predicate<string>? isDeleted = whole.PendingDeletions();
            List<OffsetFetchResponse.OffsetFetchResponseTopics> unknown = whole.TakeUnknownTopics(group);
            OffsetFetchResponse.OffsetFetchResponseGroup fetched =
                shard.Fetches.Fetch(group, requireStable, epoch, all);
            Weight = Math.Max(Weight, all?.Count ?? 0);
            if (isDeleted is not null && fetched.Topics.Select(static topic => topic.Name).Any(isDeleted.Invoke))
            {
                Complete(ErrorCode.CoordinatorLoadInProgress);
                return CoordinatorResult.Nothing;
            }

            if (epoch == SnapshotRegistry.Latest && fetched.ErrorCode == 0)
            {
                (_fetches, _read) = (shard.Fetches, [.. fetched.Topics]);
            }

            whole.RemoveDeletedTopics(fetched);
            fetched.Topics.AddRange(unknown);
            whole.Add(place, fetched);
            if (!isConfirmed)
            {
                // A new coordinator may have later offsets (I-40). Only the current leader can commit this record.
                return CoordinatorResult.Write([GroupRecords.Mark(group.GroupId)], this) with { IsProbe = true };
            }

            if (epoch == SnapshotRegistry.Latest)
            {
                return CoordinatorResult.After(this);
            }

            Complete(ErrorCode.None);
            return CoordinatorResult.Nothing;
        }

        protected override void Fill(ErrorCode error)
        {
            if (error == ErrorCode.None)
            {
                return;
            }

            // Consumers before 3.9 do not expect COORDINATOR_NOT_AVAILABLE here; NOT_COORDINATOR merely makes them look
            // for the coordinator.
            ErrorCode reported = error == ErrorCode.CoordinatorNotAvailable
                ? ErrorCode.NotCoordinator
                : error;
            var failed = new OffsetFetchResponse.OffsetFetchResponseGroup { GroupId = group.GroupId };
            if (whole.ApiVersion >= FirstVersionWithTopLevelError)
            {
                failed.ErrorCode = (short)reported;
            }
            else
            {
                foreach (OffsetFetchRequest.OffsetFetchRequestTopics topic in group.Topics ?? [])
                {
                    failed.Topics.Add(Failed(topic, reported));
                }
            }

            whole.Add(place, failed);
        }
    }
}
