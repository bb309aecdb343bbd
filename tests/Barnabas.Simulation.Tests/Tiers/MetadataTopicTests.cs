using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>An operator's mistakes with <c>__remote_log_metadata</c>.</summary>
public sealed class MetadataTopicTests
{
    private const string Topic = "__remote_log_metadata";

    [Fact]
    public void It_is_neither_deleted_nor_grown_while_a_topic_is_tiered()
    {
        TieredRig rig = new();
        rig.Produce(6);
        rig.AwaitTiered();
        CreatePartitionsRequest grow = new() { TimeoutMs = 5000, Topics = [new() { Name = Topic, Count = 5 }] };
        grow.Topics[0].Assignments = null;

        Assert.Contains("such as t would", rig.Nodes.Ask<CreatePartitionsResponse>(1, grow, 2).Results[0].ErrorMessage);
        Assert.Equal(ErrorCode.InvalidRequest, Delete(Topic));
        rig.Pass(5);
        Assert.Equal(TieredRig.Range(0, 6), rig.ReadAll());
        Assert.Equal((ErrorCode.None, ErrorCode.None), (Delete("t"), Delete(Topic)));

        ErrorCode Delete(string name)
        {
            DeleteTopicsRequest request = new() { TopicNames = [name], TimeoutMs = 5000 };
            return (ErrorCode)rig.Nodes.Ask<DeleteTopicsResponse>(1, request, 5).Responses[0].ErrorCode;
        }
    }
}
