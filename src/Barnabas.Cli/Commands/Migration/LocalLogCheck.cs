using Barnabas.Kernel;
using Barnabas.Storage;
using Barnabas.ZooKeeper;
using Finding = Barnabas.ZooKeeper.Finding;

namespace Barnabas.Cli;

/// <summary>
/// Compares the topic ids in a broker's log directories with the tree. A Barnabas broker does that itself, but one of
/// Apache Kafka takes part in the migration, and then serves such a topic empty.
/// </summary>
internal sealed class LocalLogCheck(IDisk disk, TreeContents contents, MigrationPlan plan)
{
    /// <summary>Adds the findings of one directory to the plan.</summary>
    public void Run(string path)
    {
        StoredIdentities stored = new(disk, path);
        try
        {
            if (stored.ReadMeta() is { NodeId: { } broker } meta && meta.ClusterId == contents.ClusterId)
            {
                plan.Blockers.AddRange(Conflicts(stored, new BrokerId(broker), path)
                    .DistinctBy(static finding => finding.Subject));
            }
            else
            {
                NoteSkipped(path, "it is no log directory of this cluster");
            }
        }
        catch (Exception failure) when (failure is DiskException or CheckpointFormatException)
        {
            NoteSkipped(path, failure.Message);
        }
    }

    private IEnumerable<Finding> Conflicts(StoredIdentities stored, BrokerId broker, string path) =>
        from topic in contents.Topics.Values
        where !topic.Id.IsZero && !contents.TopicsToDelete.Contains(topic.Name)
        from partition in topic.Partitions.Index()
        where partition.Item.Replicas.Contains(broker)
        let id = TryReadTopicId(stored, new TopicPartition(topic.Name, partition.Index))
        where id is { IsZero: false } && id != topic.Id
        select new Finding(
            ZnodePaths.Topic(topic.Name),
            $"the topic has the id {topic.Id}, but {id} in {path}/{topic.Name}-{partition.Index}. If it was created "
            + $"anew, stop broker {broker} and move the old folders away. If a tool has dropped the id, write that of "
            + "the logs back as topic_id, and delete /controller");

    private Uuid? TryReadTopicId(StoredIdentities stored, TopicPartition partition)
    {
        try
        {
            return stored.ReadTopicId(partition);
        }
        catch (Exception failure) when (failure is DiskException or CheckpointFormatException)
        {
            plan.Notes.Add(new Finding($"{partition}", $"its topic id was not compared: {failure.Message}"));
            return null;
        }
    }

    private void NoteSkipped(string path, string reason) => plan.Notes.Add(new Finding(
        path, $"its topic ids were not compared ({reason}); run the check on the host of each broker of Apache Kafka"));
}
