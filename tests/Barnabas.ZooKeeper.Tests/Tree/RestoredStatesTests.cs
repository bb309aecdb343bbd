namespace Barnabas.ZooKeeper.Tests;

/// <summary>In the backup, broker 7 leads in epoch 2 with the ISR 7, 9 and the replicas 7, 8, 9.</summary>
public class RestoredStatesTests
{
    private const string Path = "/brokers/topics/prices/partitions/0/state";

    private const string Moved = """
        /brokers/topics/prices {"version":3,"topic_id":"cHJpY2VzLXRvcGljLWlkMQ","partitions":{"1":[8,7],"0":[7,8,9,5]}}
        """;

    private const string CreatedAgain = """
        /brokers/topics/prices {"version":3,"topic_id":"AAAAAAAAAAAAAAAAAAAABQ","partitions":{"1":[8,7],"0":[7,8,9]}}
        """;

    [Theory]
    [InlineData(8, 3, "7,8", "8 3 7,8")]
    [InlineData(5, 3, "5", "-1 3 5")]
    [InlineData(7, 2, "7,8", "7 2 7")]
    [InlineData(7, 1, "7", "7 2 7")]
    [InlineData(7, 2, "7,8,9", null)]
    [InlineData(9, 2, "9", null)]
    [InlineData(9, 1, "9", null)]
    public void A_state_only_moves_forward_or_loses_members(int leader, int epoch, string isr, string? expected)
    {
        ZnodeOperation? write = Correct(Moved, leader, epoch, isr).SingleOrDefault();

        PartitionStateZnode? state = write is null ? null : PartitionStateZnode.Decode(Path, write.Data).Value;
        Assert.Equal(
            expected,
            state is null ? null : $"{state.Leader.Value} {state.LeaderEpoch.Value} {string.Join(',', state.Isr)}");
        Assert.True(write is null or { Path: Path, Version: 4 });
    }

    [Fact]
    public void An_earlier_topic_of_the_same_name_is_left_alone() => Assert.Empty(Correct(CreatedAgain, 8, 3, "8"));

    private static IEnumerable<ZnodeOperation> Correct(string topic, int leader, int epoch, string isr)
    {
        ZnodeTree known = SampleTrees.Parse(SampleTrees.Own, topic, $$"""
            {{Path}} {"version":1,"leader":{{leader}},"leader_epoch":{{epoch}},"controller_epoch":6,"isr":[{{isr}}]}
            """);
        return RestoredStates.Correct(SampleTrees.Parse(SampleTrees.Own), known.ToImage().Topics)
            .SelectMany(static multi => multi);
    }
}
