using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>Adds partitions to topics. The requested count is the total after the change.</summary>
public sealed class CreatePartitionsCommand(CreatePartitionsRequest request)
    : ControllerCommand<CreatePartitionsRequest, CreatePartitionsResponse>(request)
{
    /// <summary>Computed once for all topics of a request.</summary>
    private int? _firstEpoch;

    /// <summary>Why a topic cannot get partitions yet; null if it can. Not forwarded.</summary>
    public Func<string, MetadataImage, string?>? Postponement { get; set; }

    public override ErrorCode Error => ErrorOf(Response.Results, static topic => topic.ErrorCode);

    public override void Fail(ErrorCode error, string? message)
    {
        Response.Results.Clear();
        foreach (CreatePartitionsRequest.CreatePartitionsTopic topic in Request.Topics)
        {
            Response.Results.Add(Result(topic.Name, error, message));
        }
    }

    internal override void Decide(ControllerStep step)
    {
        _firstEpoch = null;
        var times = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (CreatePartitionsRequest.CreatePartitionsTopic topic in Request.Topics)
        {
            times[topic.Name] = times.GetValueOrDefault(topic.Name) + 1;
        }

        foreach (CreatePartitionsRequest.CreatePartitionsTopic topic in Request.Topics)
        {
            if (!times.Remove(topic.Name, out int count))
            {
                continue;
            }

            int before = step.RecordCount;
            try
            {
                if (count > 1)
                {
                    throw new ControllerException(ErrorCode.InvalidRequest, "Duplicate topic name.");
                }

                Add(step, topic);
                Response.Results.Add(Result(topic.Name, ErrorCode.None));
            }
            catch (ControllerException refusal) when (refusal.Error != ErrorCode.PolicyViolation)
            {
                step.TruncateTo(before);
                Response.Results.Add(Result(topic.Name, refusal.Error, refusal.Message));
            }
        }

        if (Request.ValidateOnly)
        {
            step.TruncateTo(0);
        }
    }

    private static CreatePartitionsResponse.CreatePartitionsTopicResult Result(
        string name,
        ErrorCode error,
        string? message = null) =>
        new() { Name = name, ErrorCode = (short)error, ErrorMessage = message };

    private void Add(ControllerStep step, CreatePartitionsRequest.CreatePartitionsTopic requested)
    {
        if (!step.Image.Topics.TryGet(requested.Name, out TopicImage? topic)
            || !topic.TryGetPartition(0, out PartitionImage? first))
        {
            throw new ControllerException(
                ErrorCode.UnknownTopicOrPartition,
                TopicImage.NotHosted);
        }

        if (requested.Count == topic.PartitionCount)
        {
            throw new ControllerException(
                ErrorCode.InvalidPartitions,
                $"Topic already has {topic.PartitionCount} partition(s).");
        }

        if (requested.Count < topic.PartitionCount)
        {
            throw new ControllerException(
                ErrorCode.InvalidPartitions,
                $"The topic {topic.Name} currently has {topic.PartitionCount} partition(s); {requested.Count} " +
                "would not be an increase.");
        }

        if (RemoteMetadataRule.FindObjection(step.Image, topic) is { } objection)
        {
            throw new ControllerException(ErrorCode.InvalidPartitions, objection);
        }

        int additional = requested.Count - topic.PartitionCount;
        if (additional > step.Options.PartitionsPerRequestMax)
        {
            throw new ControllerException(
                ErrorCode.PolicyViolation,
                "Excessively large number of additional partitions per request. "
                + $"The limit is {step.Options.PartitionsPerRequestMax}.");
        }

        List<PartitionImage> partitions = requested.Assignments is null
            ? NewPartitions.Place(step, additional, first.Replicas.Length)
            : FromAssignments(step, requested.Assignments, topic, additional, first.Replicas.Length);
        if (!Request.ValidateOnly && Postponement?.Invoke(topic.Name, step.Image) is { } reason)
        {
            throw ControllerException.Postponed(Request.TimeoutMs, reason);
        }

        step.ChargeMutations(additional);
        // KRaft mode sets the logs aside that a restored tree has forgotten.
        int epoch = _firstEpoch ??= step.Options.UsesZooKeeper || step.Image.Migration.IsUnfinished
            ? RecoveryEpochs.Unused(step.Image).Value
            : 0;
        for (int index = 0; index < partitions.Count; index++)
        {
            MessageAndVersion record = partitions[index].ToRecord(topic.Id, topic.PartitionLimit + index, step.Version);
            ((PartitionRecord)record.Message).LeaderEpoch = epoch;
            step.Add(record);
        }
    }

    private static List<PartitionImage> FromAssignments(
        ControllerStep step,
        List<CreatePartitionsRequest.CreatePartitionsAssignment> assignments,
        TopicImage topic,
        int additional,
        int replicationFactor)
    {
        if (assignments.Count != additional)
        {
            throw new ControllerException(
                ErrorCode.InvalidReplicaAssignment,
                $"Attempted to add {additional} additional partition(s), but only {assignments.Count} assignment(s) " +
                "were specified.");
        }

        var partitions = new List<PartitionImage>(additional);
        foreach (CreatePartitionsRequest.CreatePartitionsAssignment assignment in assignments)
        {
            partitions.Add(NewPartitions.FromReplicas(
                step, topic.PartitionLimit + partitions.Count, assignment.BrokerIds, replicationFactor));
        }

        return partitions;
    }
}
