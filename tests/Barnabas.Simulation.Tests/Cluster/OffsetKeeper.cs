using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Commits increasing offsets for a group without members, and fetches them. Every coordinator must return the last
/// acknowledged commit, or one without a response (I-40).
/// </summary>
internal sealed class OffsetKeeper(
    ClusterClient client, string group, SimulatedWorld world, SimulatedRandom random, Findings findings)
{
    public static readonly (string Topic, int Partition) Key = ("t", 0);

    private readonly OffsetLedger _ledger = new(group, world, findings);
    private long _offset;

    public long Acknowledged => _ledger.Acknowledged;

    /// <summary>It does not commit any more, but continues to fetch.</summary>
    public bool IsStopped { get; set; }

    /// <summary>How often it has fetched an offset since it was stopped.</summary>
    public int AnswersAtEnd { get; private set; }

    public void Work()
    {
        if (client.Coordinator(CoordinatorType.Group, group) is not { } coordinator)
        {
            client.Later(20, 100, Work);
        }
        else if (_offset == 0 || (!IsStopped && !random.OneIn(4)))
        {
            Commit(coordinator);
        }
        else
        {
            Ask(coordinator);
        }
    }

    private void Commit(SimulatedClient coordinator)
    {
        long offset = ++_offset;
        OffsetLedger.Commit commit = _ledger.OnCommitting(Key, offset);
        OffsetCommitRequest request = new()
        {
            GroupId = group,
            Topics =
            [
                new()
                {
                    Name = Key.Topic,
                    Partitions = [new() { CommittedOffset = offset, CommittedMetadata = commit.Metadata }],
                },
            ],
        };
        client.Ask<OffsetCommitResponse>(coordinator, request, 8, answer =>
        {
            ErrorCode? error = (ErrorCode?)answer?.Topics[0].Partitions[0].ErrorCode;
            _ledger.OnAnswered(Key, commit, error);
            GoOn(error);
        });
    }

    private void Ask(SimulatedClient coordinator)
    {
        MonotonicTime askedAt = world.Now;
        OffsetFetchRequest request = new()
        {
            Groups = [new() { GroupId = group, Topics = [new() { Name = Key.Topic, PartitionIndexes = [0] }] }],
            RequireStable = random.OneIn(2),
        };
        client.Ask<OffsetFetchResponse>(coordinator, request, 8, answer =>
        {
            OffsetFetchResponse.OffsetFetchResponseGroup? told = answer?.Groups[0];
            if (told is { ErrorCode: 0, Topics: [{ Partitions: [{ ErrorCode: 0 } partition] }] })
            {
                _ledger.OnFetched(Key, partition.CommittedOffset, partition.Metadata, askedAt);
                AnswersAtEnd += IsStopped ? 1 : 0;
            }

            GoOn((ErrorCode?)told?.ErrorCode);
        });
    }

    private void GoOn(ErrorCode? error)
    {
        if (error is not ErrorCode.None)
        {
            findings.Require(error is null || error.Value.IsRetriable(), $"{group} is told {error}");
            client.Forget();
        }

        client.Later(10, 300, Work);
    }
}
