using Barnabas.Metadata;

namespace Barnabas.ZooKeeper;

/// <summary>Compares the metadata in ZooKeeper with those of the quorum. Secrets are not printed.</summary>
public static class MetadataComparison
{
    private const string Absent = "nothing";

    /// <summary>The differences; none if a rollback would lose nothing.</summary>
    public static List<Finding> Between(ZnodeTree tree, MetadataImage image, PasswordEncoder passwords)
    {
        List<Finding> differences = [];
        List<ZnodeProblem> problems = [];
        foreach (string name in tree.Children(ZnodePaths.Topics)
            .Union(image.Topics.All.Select(static topic => topic.Name))
            .Order(StringComparer.Ordinal))
        {
            image.Topics.TryGet(name, out TopicImage? topic);
            differences.AddRange(OfTopic(name, TreeTopic.Of(tree, name, problems), topic));
        }

        differences.AddRange(EntityChanges.Between(tree, image, passwords, null, problems).Select(OfEntity));
        differences.AddRange(EntityItem.In(image)
            .Where(static item => item.Path is null)
            .Select(static item => new Finding(item.Describe(), "ZooKeeper cannot store it")));
        long next = ProducerIdBlockZnode.Decode(tree.Find(ZnodePaths.ProducerIdBlock)?.Data)
            .OrReport(problems)?.NextProducerId ?? 0;
        // Apache Kafka's quorum writes a block that is ahead, which only skips ids.
        if (next < image.NextProducerId)
        {
            differences.Add(Differ(ZnodePaths.ProducerIdBlock, $"next id {next}", $"next id {image.NextProducerId}"));
        }

        return [.. problems.Select(Finding.Of), .. differences];
    }

    private static IEnumerable<Finding> OfTopic(string name, TreeTopic? stored, TopicImage? topic)
    {
        if (topic is null || stored?.Id != topic.Id || stored.Partitions.Length != topic.PartitionCount)
        {
            yield return Differ(
                ZnodePaths.Topic(name),
                stored is null ? null : $"id {stored.Id} with {stored.Partitions.Length} partitions",
                topic is null ? null : $"id {topic.Id} with {topic.PartitionCount} partitions");
            yield break;
        }

        for (int number = 0; topic.TryGetPartition(number, out PartitionImage? partition); number++)
        {
            PartitionImage inTree = stored.Partitions[number];
            // A version cannot be lowered, and brokers accept a higher partition epoch.
            if (!ReplicaAssignment.Of(inTree).Equals(ReplicaAssignment.Of(partition))
                || !PartitionStateZnode.Of(inTree, -1).Matches(partition)
                || inTree.PartitionEpoch < partition.PartitionEpoch)
            {
                yield return Differ(ZnodePaths.Partition(name, number), Describe(inTree), Describe(partition));
            }
        }
    }

    private static string Describe(PartitionImage partition) =>
        $"replicas {ReplicaAssignment.Of(partition)}, ISR [{string.Join(',', partition.Isr)}], leader "
        + $"{partition.Leader}{(partition.LeaderRecoveryState == LeaderRecoveryState.Recovering ? " recovering" : "")}"
        + $", leader epoch {partition.LeaderEpoch}, partition epoch {partition.PartitionEpoch}";

    private static Finding OfEntity(EntityDifference difference) =>
        difference is { InTree.IsSecret: true, InImage: { } secret }
            ? new Finding(difference.Path, $"the values of {secret.Key} differ")
            : Differ(difference.Path, Describe(difference.InTree), Describe(difference.InImage));

    private static string? Describe(EntityItem? item) =>
        item is null || item.IsSecret || item.Value is "" ? item?.Key : $"{item.Key}={item.Value}";

    private static Finding Differ(string path, string? inTree, string? inImage) =>
        new(path, $"ZooKeeper has {inTree ?? Absent}; the quorum has {inImage ?? Absent}");
}
