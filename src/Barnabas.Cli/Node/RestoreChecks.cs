using Barnabas.Broker;
using Barnabas.Configuration;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Tiering;

namespace Barnabas.Cli;

/// <summary>Compares a node's configuration with a backup: would it admit others, or lose records?</summary>
internal sealed class RestoreChecks
{
    public const string WithoutSecrets = "--without-secrets";
    public const string WiderAccess = "--allow-wider-access";
    public const string ShorterRetention = "--allow-shorter-retention";
    public const string MissingRecords = "--allow-missing-records";

    private const int ItemsMax = 20;

    /// <summary>Each attempt derives a key, which is slow by design.</summary>
    private const int DecryptionsMax = 5;

    private readonly RestorePlan _plan;
    private readonly NodeConfiguration _node;
    private readonly RestoreRequest _request;
    private readonly BackupCipher _cipher;
    private readonly ILookup<(ConfigResourceType, string), ConfigRecord> _configs;
    private readonly List<string> _refusals = [];
    private readonly List<string> _warnings = [];

    /// <summary>Blocks while it reads trust stores.</summary>
    public RestoreChecks(RestorePlan plan, NodeConfiguration node, RestoreRequest request, RestoreServices services)
    {
        (_plan, _node, _request) = (plan, node, request);
        _cipher = new(BackupKeys.SecretKey.In(node.Values) ?? "", services.Entropy);
        Secrets = ReadSecrets();
        _configs = plan.All<ConfigRecord>()
            .Concat(Secrets.Select(static secret => secret.Message).OfType<ConfigRecord>())
            .ToLookup(static record => ((ConfigResourceType)record.ResourceType, record.ResourceName));
        BrokerConfigs configs = StoredValues.Follow(
            BrokerConfigs.Of(node),
            ConfigsOf(ConfigResourceType.Broker, ""),
            ConfigsOf(ConfigResourceType.Broker, $"{node.NodeId}"),
            out _);
        CheckAccess(AcceptedLogins.Of(node, configs, services.Java, services.Disk));
        CheckPartitionCounts();
        CheckMetadataAge();
        if (node.Roles.HasFlag(ProcessRoles.Broker))
        {
            Refuse(
                request.AllowShorterRetention,
                "This node would delete what the lost cluster kept",
                [.. RetentionDefaults.FindShorter(node, plan.SettingsOf(node.NodeId).Retention)],
                $"Correct its configuration, or add {ShorterRetention}");
            CheckRecords(configs, services.NowMs);
        }
    }

    /// <summary>Why the node must not be restored like this.</summary>
    public IReadOnlyList<string> Refusals => _refusals;

    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>Empty if they are left out, or cannot be decrypted.</summary>
    public IReadOnlyList<MessageAndVersion> Secrets { get; }

    private static string Listed(string[] items) =>
        string.Join("; ", items.Take(ItemsMax)) + (items.Length > ItemsMax ? $"; {items.Length - ItemsMax} more" : "");

    private Dictionary<string, string> ConfigsOf(ConfigResourceType type, string name) => _configs[(type, name)]
        .Where(static record => record.Value is not null)
        .ToDictionary(static record => record.Name, static record => record.Value!);

    private void Refuse(bool isOverruled, string problem, string[] items, string remedy)
    {
        if (items.Length > 0)
        {
            (isOverruled ? _warnings : _refusals)
                .Add($"{problem}: {Listed(items)}.{(isOverruled ? "" : $" {remedy}.")}");
        }
    }

    private IReadOnlyList<MessageAndVersion> ReadSecrets()
    {
        SavedBroker source = _plan.Source;
        if (source.SecretCount == 0 || _request.WithoutSecrets)
        {
            return [];
        }

        IReadOnlyList<MessageAndVersion>? secrets = _cipher.Decrypt(source.Secrets.Span);
        if (secrets is null && _node.Roles.HasFlag(ProcessRoles.Controller))
        {
            _refusals.Add($"{ExplainMissingSecrets(source)} To restore the rest, add {WithoutSecrets}.");
        }

        return secrets ?? [];
    }

    /// <summary>Older secrets are never taken unasked: a user may have been removed since.</summary>
    private string ExplainMissingSecrets(SavedBroker source)
    {
        string key = BackupKeys.SecretKey.Name;
        SavedBroker[] others = [.. _plan.OtherSources.Where(static broker => !broker.Secrets.IsEmpty)];
        if (others.Take(DecryptionsMax).FirstOrDefault(broker => _cipher.Decrypt(broker.Secrets.Span) is not null)
            is { } usable)
        {
            return $"Broker {source.Id} has saved the newest metadata, but not with this {key}. Those of broker "
                + $"{usable.Id} have the secrets, and are {Math.Max(0, source.TimeMs - usable.TimeMs) / 1000} s older. "
                + $"To use them, move {_plan.Folder.LocationOf(source)} away, and begin again on all nodes.";
        }

        return source.Secrets.IsEmpty && others.Length == 0
            ? $"The lost cluster had no {key}, so its secrets were not saved."
            : $"{key} does not decrypt the secrets.";
    }

    private void CheckAccess(AcceptedLogins logins)
    {
        SavedBroker saved = _plan.SettingsOf(_node.NodeId);
        Refuse(
            _request.AllowWiderAccess,
            "This node would be more open than the lost cluster",
            [
                .. OpenAccess.Beyond(_node, saved.Access),
                .. logins.Rules.Except(saved.Access),
                .. FindOtherPasswords(logins, saved),
            ],
            $"Correct its configuration, or add {WiderAccess}");
        Refuse(
            _request.AllowWiderAccess,
            "It is unknown whom this node would admit",
            [.. logins.Problems],
            $"Correct that, or add {WiderAccess}");
    }

    private IEnumerable<string> FindOtherPasswords(AcceptedLogins logins, SavedBroker saved)
    {
        if (!logins.Passwords.Keys.Except(logins.Rules.Except(saved.Access)).Any())
        {
            return [];
        }

        if (_cipher.DecryptMap(saved.Passwords.Span) is { } hashes)
        {
            return logins.Passwords.Where(entry => hashes.GetValueOrDefault(entry.Key, entry.Value) != entry.Value)
                .Select(entry =>
                    $"{entry.Key}, whose {(logins.Rules.Contains(entry.Key) ? "password" : "content")} differs");
        }

        Refuse(
            saved.Passwords.IsEmpty || _request.WithoutSecrets,
            "The passwords and keytabs in this configuration cannot be compared with the old ones",
            [$"{BackupKeys.SecretKey.Name} {(saved.Passwords.IsEmpty ? "was not set" : "does not decrypt them")}"],
            $"Correct the key, or add {WithoutSecrets}");
        return [];
    }

    /// <summary>With another count, brokers would look for records in the wrong partitions.</summary>
    private void CheckPartitionCounts()
    {
        if (TieringSettings.From(_node) is { } tiering)
        {
            string key = $"{TieringKeys.MetadataPrefix.In(_node.Values)}remote.log.metadata.topic.num.partitions";
            Check(RemoteLogRecords.Topic, tiering.TopicPartitionCount, key);
            ConfigKey<int> offsets = GroupKeys.OffsetsTopicNumPartitions;
            Check("__consumer_offsets", offsets.In(_node.Values), offsets.Name);
        }

        void Check(string topic, int configured, string key)
        {
            if (_plan.Logs.Count(log => log.Topic == topic) is > 0 and int saved && configured != saved)
            {
                _refusals.Add($"The backup of {topic} needs {key}={saved}.");
            }
        }
    }

    /// <summary>After a quorum has lost metadata, a broker that never returned has the highest offset.</summary>
    private void CheckMetadataAge()
    {
        SavedBroker source = _plan.Source;
        long aheadMs = _plan.OtherSources.Select(broker => broker.TimeMs - source.TimeMs).DefaultIfEmpty().Max();
        if (aheadMs > 2 * BackupKeys.LagMsMax.In(_node.Values))
        {
            Refuse(
                _request.AllowWiderAccess,
                "The metadata may be outdated",
                [$"broker {source.Id} has the highest offset, but another has saved {aheadMs / 1000} s later"],
                $"If the quorum had lost metadata, move {_plan.Folder.LocationOf(source)} away, and begin again on "
                + $"all nodes. If a clock was wrong, add {WiderAccess}");
        }
    }

    private void CheckRecords(BrokerConfigs configs, long nowMs)
    {
        RestoredLog[] logs = [.. _plan.Logs.Where(static log => RestorePlan.NeedsRecordsOf(log.Topic))];
        Refuse(
            _request.AllowMissingRecords,
            "The backup lacks records",
            [.. logs.Select(log => FindGap(log, configs, nowMs)).OfType<string>()],
            $"If the store is a copy, check that it is complete. To restore the rest, add {MissingRecords}");

        // No refusal: a partition that was idle or without a leader may be complete although nobody has confirmed it.
        long dueMs = _plan.Source.TimeMs - (2 * BackupKeys.LagMsMax.In(_node.Values));
        if (logs.Where(log => log.Saved.CompleteAtMs > 0 && log.Saved.CompleteAtMs < dueMs)
            .Select(static log => $"{log.Partition}").ToArray() is [_, ..] behind)
        {
            _warnings.Add($"These were saved long before the metadata, and may lack later records: {Listed(behind)}.");
        }

        if (!_plan.Brokers.Contains(_node.NodeId))
        {
            _warnings.Add($"The backup has no replica on broker {_node.NodeId}. Check node.id.");
        }
    }

    private string? FindGap(RestoredLog log, BrokerConfigs configs, long nowMs)
    {
        if (log.Saved.CompleteAtMs == 0)
        {
            return $"{log.Partition} was never fully saved";
        }

        if (log.IsOutdated)
        {
            return $"{log.Partition} has an older manifest than its leader has saved";
        }

        if (log.Saved.FindHoles().ToArray() is [var hole, ..])
        {
            return $"{log.Partition} has no remote segment with offsets {hole.From} to {hole.End + -1}";
        }

        if (log.GapEnd is { } gapEnd)
        {
            return $"{log.Partition} was saved by a leader that had lost records below offset {gapEnd}";
        }

        if (log.MissingSegments is [var first, ..])
        {
            return $"{log.Partition} has lost objects of {log.MissingSegments.Count} remote segments, the first with "
                + $"offsets {first.Start} to {first.End + -1}";
        }

        if (log is { Saved.Remote.Count: 0, ExpiredUpToMs: null })
        {
            return null;
        }

        TopicSettings topic = TopicSettings.From(ConfigsOf(ConfigResourceType.Topic, log.Topic), configs.Values);
        if (topic.Tiering is null && log.Saved.Remote.Count > 0)
        {
            return $"{log.Partition} is not tiered, but its records below {log.Saved.ChunksFrom} are remote segments";
        }

        if (log.ExpiredUpToMs is not { } lastMs)
        {
            return null;
        }

        // The lost cluster may have deleted its oldest segments after its last backup.
        return topic.CleanupPolicies.HasFlag(CleanupPolicies.Delete)
            && (nowMs - lastMs > topic.Retention?.TotalMilliseconds
                || (topic.RetentionBytes is not null && log.Saved.Remote.Count > 0))
                ? null
                : $"{log.Partition} has lost {log.ExpiredSegments} remote segments at its start, unless retention "
                    + "or delete-records removed them after it was last saved";
    }
}
