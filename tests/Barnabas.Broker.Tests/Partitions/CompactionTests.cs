using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Storage;

namespace Barnabas.Broker.Tests;

public sealed class CompactionTests
{
    private const int Partitions = 250;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public void Committed_offsets_are_compacted_while_they_are_committed_and_outlive_a_kill()
    {
        using TestNode node = TestNode.Start("offsets.topic.segment.bytes=1048576\nlog.cleaner.backoff.ms=50\n");
        node.CreateTopic("t", Partitions);
        node.FindCoordinator("g");
        DateTime end = DateTime.UtcNow + Patience;
        long committed = 0;
        // At least as much as the offsets topic holds in one segment, and then until it was compacted.
        using (RawConnection connection = node.Connect())
        {
            while (node.Events.Compactions.Count == 0 && DateTime.UtcNow < end)
            {
                Commit(connection, ++committed);
            }
        }

        CompactionReport report = Assert.Single(node.Events.Compactions.Take(1));
        Assert.Equal("__consumer_offsets", report.Partition.Topic);
        Assert.InRange(report.RecordsKept, 1, 2 * Partitions);
        Assert.True(report.RecordsRead > 10 * Partitions, $"{report.RecordsRead} records");

        node.Kill();
        node.Open();
        node.FindCoordinator("g");

        using RawConnection again = node.Connect();
        OffsetFetchRequest fetch = new()
        {
            GroupId = "g",
            Topics = [new() { Name = "t", PartitionIndexes = [.. Enumerable.Range(0, Partitions)] }],
        };
        Assert.All(
            again.Ask<OffsetFetchResponse>(fetch, 7).Topics[0].Partitions,
            found => Assert.Equal(committed, found.CommittedOffset));
        Assert.Empty(node.Faults);
        Assert.Empty(node.Events.Damage);
    }

    private static void Commit(RawConnection connection, long offset)
    {
        OffsetCommitRequest commit = new()
        {
            GroupId = "g",
            GenerationIdOrMemberEpoch = -1,
            Topics = [new() { Name = "t" }],
        };
        for (int partition = 0; partition < Partitions; partition++)
        {
            commit.Topics[0].Partitions.Add(new() { PartitionIndex = partition, CommittedOffset = offset });
        }

        OffsetCommitResponse response = connection.Ask<OffsetCommitResponse>(commit, 8);
        Assert.All(response.Topics[0].Partitions,
            static partition => Assert.Equal(ErrorCode.None, (ErrorCode)partition.ErrorCode));
    }
}
