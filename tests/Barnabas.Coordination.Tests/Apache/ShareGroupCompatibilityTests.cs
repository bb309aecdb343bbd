using Barnabas.Kernel;

namespace Barnabas.Coordination.Tests;

[Trait("Suite", "Interop")]
public sealed class ShareGroupCompatibilityTests
{
    [ApacheKafkaFact]
    public void The_records_of_a_share_group_are_those_of_Apache_Kafka_byte_for_byte()
    {
        string program = Path.Combine(AppContext.BaseDirectory, "Apache", "ShareRecordsByApacheKafka.java");
        byte[] theirs = Convert.FromHexString(ApacheKafka.Java(program).Trim());
        AssignedPartitions assigned = AssignedPartitions.Of([TestTopics.Orders], static topic => (topic, [0, 1]));
        ShareMember member = new("m")
        {
            RackId = "rack",
            ClientId = "client",
            ClientHost = "/127.0.0.1",
            Topics = ["orders"],
            Epoch = 3,
            PreviousEpoch = 2,
            Assigned = assigned,
        };
        ShareTopics topics = ShareTopics.None
            .EndInitializing(TestTopics.Orders, new("orders", [0, 1]))
            .BeginInitializing(TestTopics.Orders, new("orders", [2]))
            .BeginDeleting(TestTopics.Payments, "payments");
        List<CoordinatorRecord> records =
        [
            ShareGroupRecords.Member("jobs", member),
            ShareGroupRecords.Group("jobs", 3, metadataHash: 77),
            ShareGroupRecords.Target("jobs", "m", assigned),
            ShareGroupRecords.TargetEpoch("jobs", 3, assignedAtMs: 1_700_000_000_001),
            ShareGroupRecords.Assignment("jobs", member),
            ShareGroupRecords.Topics("jobs", topics),
        ];
        new ShareGroup("gone").AddMemberTombstones(records, "m");
        new ShareGroup("gone").AddTombstones(records);
        int next = 0;
        Memory<byte> ours = new CoordinatorBatchWriter(new CompressionCodecs()).Write(
            CoordinatorResult.Write(records, null), ref next, limit: 1_000_000, timestamp: 1_700_000_000_002);
        Assert.Equal(Convert.ToHexString(theirs), Convert.ToHexString(ours.Span));

        // Its member continues here, and what had state keeps it.
        var log = new MemoryLog(GroupWorld.Partitions);
        int partition = GroupPartition.Of("jobs", GroupWorld.Partitions);
        log.Write(partition, theirs);
        log.Commit(partition);
        GroupWorld world = new(log: log);
        new TestShareMember(world, "m") { Epoch = 3 }.Settle();
        Assert.Equal(Enumerable.Range(2, 10), world.Shares.States.Keys.Select(static key => key.Partition));
    }
}
