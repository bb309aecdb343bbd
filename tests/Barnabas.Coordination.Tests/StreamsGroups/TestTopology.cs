using static Barnabas.Protocol.StreamsGroupHeartbeatRequest;

namespace Barnabas.Coordination.Tests;

/// <summary>Topologies in short form. A repartition source <c>name:3</c> has a fixed number of partitions.</summary>
internal static class TestTopology
{
    /// <summary>12 stateless tasks.</summary>
    public static TopologyData Orders => Of(Sub("0", sources: "orders"));

    /// <summary>12 stateful tasks; <c>payments</c> is the changelog, because that topic exists.</summary>
    public static TopologyData Stateful => Of(Sub("0", sources: "orders", changelogs: "payments"));

    public static TopologyData Of(params Subtopology[] subtopologies) => new() { Subtopologies = [.. subtopologies] };

    /// <param name="joins">All inputs are copartitioned.</param>
    public static Subtopology Sub(
        string id, string sources = "", string reads = "", string writes = "", string changelogs = "",
        bool joins = false)
    {
        var subtopology = new Subtopology
        {
            SubtopologyId = id,
            SourceTopics = [.. Words(sources)],
            RepartitionSourceTopics = [.. Words(reads).Select(Topic)],
            RepartitionSinkTopics = [.. Words(writes)],
            StateChangelogTopics = [.. Words(changelogs).Select(Topic)],
        };
        if (joins)
        {
            subtopology.CopartitionGroups.Add(new CopartitionGroup
            {
                SourceTopics = [.. Words(sources).Select(static (_, place) => (short)place)],
                RepartitionSourceTopics = [.. Words(reads).Select(static (_, place) => (short)place)],
            });
        }

        return subtopology;
    }

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static TopicInfo Topic(string text) => new()
    {
        Name = text.Split(':')[0],
        Partitions = text.Split(':') is [_, var count] ? int.Parse(count, null) : 0,
    };
}
