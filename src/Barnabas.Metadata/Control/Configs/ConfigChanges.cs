using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>The rules that are common to all changes of dynamic configuration.</summary>
internal static class ConfigChanges
{
    /// <summary>
    /// Changes each resource atomically. A resource that is in the request twice is refused, with a single result.
    /// </summary>
    /// <param name="change">Throws <see cref="ControllerException"/> to refuse the change.</param>
    public static void ForEachResource<T>(
        ControllerStep step,
        List<T> requested,
        Func<T, ConfigResource> toResource,
        Action<T> change,
        Action<T, ErrorCode, string?> addResult)
    {
        var times = new Dictionary<ConfigResource, int>();
        foreach (T item in requested)
        {
            times[toResource(item)] = times.GetValueOrDefault(toResource(item)) + 1;
        }

        foreach (T item in requested)
        {
            if (!times.Remove(toResource(item), out int count))
            {
                continue;
            }

            int before = step.RecordCount;
            try
            {
                if (count > 1)
                {
                    throw new ControllerException(ErrorCode.InvalidRequest, "Duplicate resource.");
                }

                change(item);
                addResult(item, ErrorCode.None, null);
            }
            catch (ControllerException refusal) when (refusal.Error != ErrorCode.PolicyViolation)
            {
                step.TruncateTo(before);
                addResult(item, refusal.Error, refusal.Message);
            }
        }
    }

    public const string MinInSyncReplicas = "min.insync.replicas";
    private const string CordonedLogDirs = "cordoned.log.dirs";
    private const string RemoteStorage = "remote.storage.enable";
    private const string RemoteDeletion = "remote.log.delete.on.disable";

    /// <summary>Throws if the resulting configuration is invalid.</summary>
    public static void RequireValid(
        ControllerStep step,
        ConfigResource resource,
        IReadOnlyDictionary<string, string> proposed)
    {
        foreach ((string key, string value) in proposed)
        {
            // The maximum length of a string in the protocol, and therefore in a record. A znode can have more.
            if (Encoding.UTF8.GetByteCount(value) > KafkaReader.MaxStringLength
                && step.Image.ConfigsOf(resource).GetValueOrDefault(key) != value)
            {
                throw new ControllerException(
                    ErrorCode.InvalidConfig,
                    $"The value of {key} exceeds the maximum value size of {KafkaReader.MaxStringLength} bytes.");
            }
        }

        if (step.Configs.Validate(resource, proposed) is { } problem)
        {
            // Brokers validate their own configuration, with a different message (KAFKA-13609).
            throw new ControllerException(
                resource.Type == ConfigResourceType.Broker ? ErrorCode.InvalidRequest : ErrorCode.InvalidConfig,
                problem);
        }
    }

    public static bool IsTiered(MetadataImage image, string topic) =>
        IsOn(image.ConfigsOf(ConfigResource.Topic(topic)), RemoteStorage);

    private static bool IsOn(IReadOnlyDictionary<string, string> configs, string key) =>
        string.Equals(configs.GetValueOrDefault(key)?.Trim(), "true", StringComparison.OrdinalIgnoreCase);

    /// <summary>As in Apache Kafka. Without remote storage, the log begins with the first local record.</summary>
    private static void ConfirmEndOfTiering(
        ControllerStep step, ConfigResource resource, SortedDictionary<string, string> proposed)
    {
        if (resource.Type != ConfigResourceType.Topic
            || !IsTiered(step.Image, resource.Name)
            || IsOn(proposed, RemoteStorage))
        {
            return;
        }

        if (!IsOn(proposed, RemoteDeletion))
        {
            throw new ControllerException(
                ErrorCode.InvalidConfig,
                $"Turning {RemoteStorage} off gives up the records that are only in remote storage. To confirm that, "
                + $"also set {RemoteDeletion}=true.");
        }

        // Where the confirmation cannot be stored, it still counts.
        if (step.Configs.StoresInZooKeeper
            && step.Configs.Validate(resource, new Dictionary<string, string> { [RemoteDeletion] = "true" }) != null)
        {
            proposed.Remove(RemoteDeletion);
        }
    }

    /// <summary>Throws if the resource does not exist or cannot have a configuration.</summary>
    private static void RequireResource(ControllerStep step, ConfigResource resource)
    {
        switch (resource.Type)
        {
            case ConfigResourceType.Topic when resource.Name.Length == 0:
                throw new ControllerException(
                    ErrorCode.InvalidRequest, "Default topic resources are not allowed.");
            case ConfigResourceType.Topic:
                if (TopicName.Problem(resource.Name) is { } problem)
                {
                    throw new ControllerException(ErrorCode.InvalidTopicException, problem);
                }

                if (!step.Image.Topics.TryGet(resource.Name, out _))
                {
                    throw new ControllerException(
                        ErrorCode.UnknownTopicOrPartition,
                        $"The topic '{resource.Name}' does not exist.");
                }

                break;
            case ConfigResourceType.Broker:
                RequireNode(step, resource.Name);
                break;
            case ConfigResourceType.Group or ConfigResourceType.ClientMetrics:
                if (resource.Name.Length == 0)
                {
                    throw new ControllerException(
                        ErrorCode.InvalidRequest,
                        resource.Type == ConfigResourceType.Group
                            ? "Default group resources are not allowed."
                            : "Subscription name can't be empty");
                }

                break;
            default:
                throw new ControllerException(
                    ErrorCode.InvalidRequest,
                    $"Unknown resource type {(sbyte)resource.Type}");
        }
    }

    /// <summary>Adds the records that change the configuration of a resource to the proposed one.</summary>
    /// <param name="touched">
    /// Keys that get a record even if their value stays the same, because brokers reload on it (KAFKA-14136).
    /// </param>
    public static void AddRecords(
        ControllerStep step,
        bool throughBroker,
        ConfigResource resource,
        SortedDictionary<string, string> proposed,
        IReadOnlyCollection<string> touched)
    {
        RequireResource(step, resource);
        ConfirmEndOfTiering(step, resource, proposed);
        ImmutableSortedDictionary<string, string> current = step.Image.ConfigsOf(resource);
        var changes = new SortedDictionary<string, string?>(StringComparer.Ordinal);
        foreach ((string key, string value) in proposed)
        {
            if (!current.TryGetValue(key, out string? old) || old != value)
            {
                changes[key] = value;
            }
        }

        foreach (string key in current.Keys)
        {
            if (!proposed.ContainsKey(key))
            {
                changes[key] = null;
            }
        }

        if (resource.Type == ConfigResourceType.Broker)
        {
            foreach (string key in touched)
            {
                changes.TryAdd(key, proposed.GetValueOrDefault(key));
            }
        }

        RequireValid(step, resource, WithoutInvalidLeftovers(step, resource, proposed, changes));
        RequireAllowed(step, resource, changes);
        if (!throughBroker && resource.Type == ConfigResourceType.Broker)
        {
            RequireNoMoreCordoned(current, changes);
        }

        if (resource.Type == ConfigResourceType.Broker && (!throughBroker || resource.Name.Length == 0))
        {
            RequireReconfigurable(proposed.Except(current).Select(static entry => entry.Key));
        }

        foreach ((string key, string? value) in changes)
        {
            step.Add(ImageRecords.ConfigChange(resource, key, value));
        }

        if (changes.ContainsKey(MinInSyncReplicas) && step.Image.HasEligibleLeaderReplicas)
        {
            ClearElr(step, resource.Type == ConfigResourceType.Topic ? resource.Name : null);
        }
    }

    /// <summary>
    /// The ELR depends on the minimum ISR that was valid when the ISR shrank, so it is unknown after a change of that.
    /// </summary>
    /// <param name="name">Null for all topics.</param>
    internal static void ClearElr(ControllerStep step, string? name)
    {
        step.Add(new ClearElrRecord { TopicName = name ?? "" }, 0);
        IEnumerable<TopicImage> topics = name is null ? step.Image.Topics.All
            : step.Image.Topics.TryGet(name, out TopicImage? named) ? [named]
            : [];
        foreach (TopicImage topic in topics)
        {
            for (int partition = 0; partition < topic.PartitionLimit; partition++)
            {
                // Without an ISR nothing was committed since then, and nobody else could be elected.
                if (topic.TryGetPartition(partition, out PartitionImage? image) && image.Isr.IsEmpty)
                {
                    step.AddUnbounded(image.ElrToRecord(topic.Id, partition, step.Version));
                }
            }
        }
    }

    /// <summary>
    /// Apache Kafka stores values for brokers that are invalid here, such as <c>super.users</c>. They are ignored, and
    /// must not prevent other changes. Nor must what Kafka 3 has stored for a topic.
    /// </summary>
    private static IReadOnlyDictionary<string, string> WithoutInvalidLeftovers(
        ControllerStep step,
        ConfigResource resource,
        SortedDictionary<string, string> proposed,
        SortedDictionary<string, string?> changes) =>
        step.Configs.Validate(resource, step.Image.ConfigsOf(resource)) is null
            ? proposed
            : proposed.Where(entry => changes.ContainsKey(entry.Key) || !IsLeftover(step, resource, entry))
                .ToDictionary();

    private static bool IsLeftover(ControllerStep step, ConfigResource resource, KeyValuePair<string, string> entry) =>
        resource.Type == ConfigResourceType.Broker
            ? step.Configs.Validate(resource, new Dictionary<string, string>([entry])) is not null
            : step.Configs.IsOutdated(resource.Type, entry.Key, entry.Value);

    private static void RequireNode(ControllerStep step, string name)
    {
        if (name.Length == 0)
        {
            return;
        }

        if (!int.TryParse(name, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int id))
        {
            throw new ControllerException(
                ErrorCode.InvalidRequest,
                $"Unable to parse broker name as a base 10 number: {name}");
        }

        var node = new BrokerId(id);
        if (!step.Image.Brokers.ContainsKey(node)
            && !step.Image.Controllers.ContainsKey(node)
            && node != step.Options.NodeId)
        {
            throw new ControllerException(ErrorCode.BrokerIdNotRegistered, $"No node with id {id} found.");
        }
    }

    private static void RequireAllowed(
        ControllerStep step,
        ConfigResource resource,
        SortedDictionary<string, string?> changes)
    {
        if (resource.Type != ConfigResourceType.Broker)
        {
            return;
        }

        // No broker reads the values under another spelling of its id. Those that are stored can still be deleted.
        if (int.TryParse(resource.Name, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int id)
            && resource.Name != id.ToString(CultureInfo.InvariantCulture)
            && changes.Values.Any(static value => value is not null))
        {
            throw new ControllerException(
                ErrorCode.InvalidRequest, $"The name of the broker must be {id}, not {resource.Name}.");
        }

        if (step.Image.HasEligibleLeaderReplicas
            && changes.TryGetValue(MinInSyncReplicas, out string? minIsr)
            && (resource.Name.Length > 0 || minIsr is null))
        {
            throw new ControllerException(
                ErrorCode.InvalidConfig,
                resource.Name.Length > 0
                    ? $"Broker-level {MinInSyncReplicas} cannot be altered while ELR is enabled."
                    : $"Cluster-level {MinInSyncReplicas} cannot be removed while ELR is enabled.");
        }

        // Brokers check this too, but a client may have asked the controller.
        if (step.Image.Migration.IsUnfinished
            && changes.Where(static change => change.Value is not null)
                .Select(change => step.Configs.ProblemInKafka3(change.Key, change.Value!))
                .OfType<string>().FirstOrDefault() is { } problem)
        {
            throw new ControllerException(
                ErrorCode.InvalidRequest, $"{problem}. Otherwise Apache Kafka may ignore all dynamic values.");
        }

        if (changes.ContainsKey(CordonedLogDirs) && !step.Version.HasCordonedLogDirs)
        {
            throw new ControllerException(
                ErrorCode.InvalidConfig,
                $"The {CordonedLogDirs} configuration value cannot be set because it requires a newer " +
                "metadata.version");
        }
    }

    /// <summary>
    /// Only a broker can compare the values of its listeners with its file. Unchecked ones would change or prevent its
    /// next start.
    /// </summary>
    internal static void RequireReconfigurable(IEnumerable<string> changedKeys)
    {
        if (changedKeys.FirstOrDefault(ListenerKeys.NeedsRestart) is { } key)
        {
            throw new ControllerException(
                ErrorCode.InvalidRequest,
                $"{key} cannot be updated dynamically: set it in the configuration file and restart the node");
        }
    }

    /// <summary>The paths of its directories are known to the broker only, which must have checked new ones.</summary>
    private static void RequireNoMoreCordoned(
        ImmutableSortedDictionary<string, string> current,
        SortedDictionary<string, string?> changes)
    {
        if (Paths(changes.GetValueOrDefault(CordonedLogDirs)).Except(Paths(current.GetValueOrDefault(CordonedLogDirs)))
            .Any())
        {
            throw new ControllerException(
                ErrorCode.InvalidConfig,
                $"The controller only removes entries of {CordonedLogDirs}; others must be set through the broker.");
        }

        static string[] Paths(string? value) =>
            (value ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
    }
}
