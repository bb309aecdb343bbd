using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>The offsets that members of a group commit for their partitions and fetch (I-40).</summary>
internal sealed class MemberOffsets(ClusterClient client, PartitionOwners owners, string topic, SimulatedRandom random)
{
    /// <summary>Commits an offset for a partition, or fetches the last one.</summary>
    /// <param name="coordinator">The coordinator of the group.</param>
    /// <param name="member">The member that has the partition.</param>
    /// <param name="epoch">Its epoch or generation.</param>
    /// <param name="partition">The partition.</param>
    /// <param name="then">Gets the error; null without a response.</param>
    public void Use(SimulatedClient coordinator, string member, int epoch, int partition, Action<ErrorCode?> then)
    {
        if (random.OneIn(2))
        {
            Commit(coordinator, member, epoch, partition, then);
        }
        else
        {
            Fetch(coordinator, member, epoch, partition, then);
        }
    }

    private void Commit(SimulatedClient coordinator, string member, int epoch, int partition, Action<ErrorCode?> then)
    {
        long offset = owners.TakeOffset();
        OffsetLedger.Commit commit = owners.Offsets.OnCommitting((topic, partition), offset);
        OffsetCommitRequest request = new()
        {
            GroupId = owners.Group,
            MemberId = member,
            GenerationIdOrMemberEpoch = epoch,
            Topics =
            [
                new()
                {
                    Name = topic,
                    Partitions =
                    [
                        new()
                        {
                            PartitionIndex = partition,
                            CommittedOffset = offset,
                            CommittedMetadata = commit.Metadata,
                        },
                    ],
                },
            ],
        };
        client.Ask<OffsetCommitResponse>(coordinator, request, 9, response =>
        {
            ErrorCode? error = (ErrorCode?)response?.Topics[0].Partitions[0].ErrorCode;
            owners.Offsets.OnAnswered((topic, partition), commit, error);
            then(error);
        });
    }

    private void Fetch(SimulatedClient coordinator, string member, int epoch, int partition, Action<ErrorCode?> then)
    {
        MonotonicTime askedAt = owners.Now;
        OffsetFetchRequest request = new()
        {
            Groups =
            [
                new()
                {
                    GroupId = owners.Group,
                    MemberId = member,
                    MemberEpoch = epoch,
                    Topics = [new() { Name = topic, PartitionIndexes = [partition] }],
                },
            ],
        };
        client.Ask<OffsetFetchResponse>(coordinator, request, 9, response =>
        {
            OffsetFetchResponse.OffsetFetchResponseGroup? group = response?.Groups[0];
            if (group is { ErrorCode: 0, Topics: [{ Partitions: [{ ErrorCode: 0 } found] }] }
                && owners.Offsets.Keys.Contains((topic, partition)))
            {
                owners.Offsets.OnFetched((topic, partition), found.CommittedOffset, found.Metadata, askedAt);
            }

            then((ErrorCode?)group?.ErrorCode);
        });
    }
}
