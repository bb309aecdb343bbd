using System.Security.Cryptography;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Tiering;

/// <summary>The cluster that a backup restores. Every node reads the same plan, and changes nothing.</summary>
public sealed class RestorePlan
{
    // Logs and coordinators may be newer than the metadata, and contain later epochs and producer ids.
    private const int EpochMargin = 10_000;
    private const long ProducerIdMargin = 1L << 32;
    private const sbyte TopicResource = 2;
    private const sbyte BrokerResource = 4;

    // Other values may be why the old cluster has lost its remote segments, and the new one would lose them again.
    private static readonly (string Key, string Value)[] RemoteTopicConfigs =
        [("cleanup.policy", "delete"), ("retention.bytes", "-1"), ("retention.ms", "-1")];

    private readonly Dictionary<int, SavedBroker> _brokers = [];

    /// <summary>When leaders have last found a manifest complete. Earlier releases do not say which.</summary>
    private readonly Dictionary<TopicIdPartition, List<(long TimeMs, string? Manifest)>> _confirmations = [];
    private readonly Uuid _remoteTopicId;

    /// <summary>Blocks, and throws <see cref="StoreException"/>.</summary>
    /// <param name="newName">The backup name of the new cluster, which distinguishes it from other restores.</param>
    /// <param name="repeat">Calls an action for each number below a count, perhaps in parallel.</param>
    public RestorePlan(BackupFolder folder, ISegmentStore store, string newName, Action<int, Action<int>> repeat)
    {
        (Folder, Store) = (folder, store);
        Source = ReadNewestBroker();
        Dictionary<Uuid, string> names =
            All<TopicRecord>().ToDictionary(static topic => topic.TopicId, static topic => topic.Name);
        PartitionRecord[] partitions = [.. All<PartitionRecord>()];
        RestoredLog[] logs = new RestoredLog[partitions.Length];
        repeat(logs.Length, i =>
        {
            (string topic, PartitionRecord partition) = (names[partitions[i].TopicId], partitions[i]);
            TopicIdPartition id = new(partition.TopicId, partition.PartitionId);
            ForPartition(topic, id, () => logs[i] = ReadLog(topic, id, partition));
        });

        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes($"{newName}/"));
        hash.AppendData(BackupFormat.Encode(Source.Write));
        Array.ForEach(logs, log => hash.AppendData(BackupFormat.Encode(log.Saved.Write)));
        byte[] digest = hash.GetHashAndReset();
        (ClusterId, _remoteTopicId) = (IdOf(digest), IdOf(digest.AsSpan(Uuid.Size)));
        Logs = Array.ConvertAll(logs, log =>
            log.Topic == RemoteLogRecords.Topic ? log with { Id = new(_remoteTopicId, log.Id.Partition) } : log);
    }

    public SavedBroker Source { get; }

    public Uuid ClusterId { get; }

    /// <summary>In the order of the metadata records.</summary>
    public IReadOnlyList<RestoredLog> Logs { get; }

    /// <summary>The ids of those with replicas, in order.</summary>
    public IEnumerable<int> Brokers => Logs.SelectMany(static log => log.Replicas).Distinct().Order();

    /// <summary>What the other brokers have saved, the newest first, without their records.</summary>
    public IEnumerable<SavedBroker> OtherSources =>
        _brokers.Values.Where(broker => broker.Id != Source.Id).OrderBy(static broker => -broker.MetadataOffset);

    public BackupFolder Folder { get; }

    internal ISegmentStore Store { get; }

    /// <summary>False for topics that describe other partitions, and would contradict their backups.</summary>
    public static bool NeedsRecordsOf(string topic) => topic is not (RemoteLogRecords.Topic or "__transaction_state");

    public IEnumerable<T> All<T>() => Source.Records.Select(static record => record.Message).OfType<T>();

    /// <summary>See <see cref="SavedBroker.Access"/>.</summary>
    public IReadOnlyList<string> AccessOf(int node) => SettingsOf(node).Access;

    /// <summary>The broker whose configuration a node must match: its predecessor, or else any.</summary>
    public SavedBroker SettingsOf(int node) => _brokers.GetValueOrDefault(node, Source);

    /// <summary>The bootstrap records of the new cluster, without features and secrets.</summary>
    public IEnumerable<MessageAndVersion> ListRecords()
    {
        bool hasElr = All<FeatureLevelRecord>().Any(static record => record.Name == "eligible.leader.replicas.version");
        int next = 0;
        foreach (MessageAndVersion record in Source.Records)
        {
            IRecordMessage? restored = record.Message switch
            {
                FeatureLevelRecord or RegisterBrokerRecord or RegisterControllerRecord or ZkMigrationStateRecord
                    or ProducerIdsRecord => null,
                // A broker opens the listeners of its file, and would refuse to start at other addresses.
                ConfigRecord { ResourceType: BrokerResource, Name: "listeners" } => null,
                ConfigRecord { ResourceType: TopicResource, ResourceName: RemoteLogRecords.Topic } config
                    when Array.Exists(RemoteTopicConfigs, entry => entry.Key == config.Name) => null,
                TopicRecord { Name: RemoteLogRecords.Topic } =>
                    new TopicRecord { Name = RemoteLogRecords.Topic, TopicId = _remoteTopicId },
                PartitionRecord => Leaderless(Logs[next++], hasDirectories: record.Version > 0, hasElr),
                _ => record.Message,
            };
            if (restored is not null)
            {
                yield return new(restored, record.Version);
            }
        }

        foreach ((string key, string value) in RemoteTopicConfigs
            .Where(_ => Logs.Any(static log => log.Topic == RemoteLogRecords.Topic)))
        {
            ConfigRecord unlimited = new()
            {
                ResourceType = TopicResource,
                ResourceName = RemoteLogRecords.Topic,
                Name = key,
                Value = value,
            };
            yield return new(unlimited, 0);
        }

        long producerId = (All<ProducerIdsRecord>().LastOrDefault()?.NextProducerId ?? 0) + ProducerIdMargin;
        yield return new(new ProducerIdsRecord { BrokerId = -1, BrokerEpoch = -1, NextProducerId = producerId }, 0);
    }

    /// <summary>Runs a step, and adds the partition and a remedy to an error about one of its objects.</summary>
    internal void ForPartition(string topic, TopicIdPartition id, Action step)
    {
        try
        {
            step();
        }
        catch (StoreException failure) when (failure.Error is StoreError.NotFound or StoreError.Damaged)
        {
            throw new StoreException(
                failure.Error,
                $"{topic}-{id.Partition} cannot be restored: {failure.Message.TrimEnd('.')}. If the old cluster still "
                + $"runs, stop it. To give up the partition's records, move {Folder.Of(id).Location} away. "
                + "Then begin again on all nodes.",
                failure);
        }
    }

    /// <summary>Its text does not start with a dash.</summary>
    private static Uuid IdOf(ReadOnlySpan<byte> hash) => Uuid.Read([(byte)(hash[0] >> 1), .. hash[1..Uuid.Size]]);

    /// <summary>As after a power failure: the controller waits for all replicas, and compares their logs.</summary>
    private static PartitionRecord Leaderless(RestoredLog log, bool hasDirectories, bool hasElr) => new()
    {
        TopicId = log.Id.TopicId,
        PartitionId = log.Id.Partition,
        Replicas = [.. log.Replicas],
        Isr = [.. log.Replicas],
        Leader = BrokerId.None.Value,
        LeaderEpoch = log.Epoch.Value,
        PartitionEpoch = 0,
        Directories = hasDirectories ? [.. log.Replicas.Select(static _ => Uuid.Zero)] : [],
        LastKnownElr = hasElr ? [log.Replicas[0]] : null,
    };

    /// <summary>False if the next segment may have replaced the end of this one, after an unclean election.</summary>
    private static bool IsWhole(RemoteSegment[] segments, int index) =>
        segments.AsSpan(index) is not [var own, var next, ..] || own.End <= next.Start
        || (own.End <= next.End && next.EpochAt(own.End + -1) == own.LastEpoch);

    private static bool IsFound(Action read)
    {
        try
        {
            read();
            return true;
        }
        catch (StoreException failure) when (failure.Error == StoreError.NotFound)
        {
            return false;
        }
    }

    private SavedBroker ReadNewestBroker()
    {
        SavedBroker? newest = null;
        foreach (SavedBroker broker in Folder.ReadBrokers())
        {
            newest = newest?.MetadataOffset >= broker.MetadataOffset ? newest : broker;
            _brokers[broker.Id] = broker with { Records = [], Logs = [], Manifests = [] };
            foreach ((int i, (TopicIdPartition id, long time)) in broker.Logs.Index())
            {
                _confirmations.TryAdd(id, []);
                _confirmations[id].Add((time, broker.Manifests.ElementAtOrDefault(i)));
            }
        }

        return newest ?? throw new StoreException(StoreError.NotFound, $"There is no backup in {Folder.Location}");
    }

    private RestoredLog ReadLog(string topic, TopicIdPartition id, PartitionRecord partition)
    {
        SavedLog saved = (NeedsRecordsOf(topic) ? Folder.Of(id).ReadNewest() : null) ?? SavedLog.Empty;
        LeaderEpoch epoch = new(Math.Max(partition.LeaderEpoch, saved.LastEpoch.Value) + EpochMargin);
        RestoredLog log = new(topic, id, [.. partition.Replicas.Except(partition.AddingReplicas)], epoch, saved);

        // The source may have deleted its oldest segments after it wrote the manifest.
        RemoteSegment[] remote = [.. saved.Remote.SkipWhile(segment => !Exists(log.Locate(segment)))];
        RemoteSegment[] missing = FindIncomplete(log, remote);
        int kept = remote.Length;
        while (kept > 0 && missing.Length > 0 && !(IsWhole(remote, kept - 1) && HasState(log.Locate(remote[kept - 1]))))
        {
            kept--;
        }

        List<(long TimeMs, string? Manifest)> confirmations = _confirmations.GetValueOrDefault(id) ?? [];
        long completeAtMs = confirmations.Where(confirmed => (confirmed.Manifest ?? saved.Name) == saved.Name)
            .Select(static confirmed => confirmed.TimeMs).Append(saved.CompleteAtMs).Max();
        return log with
        {
            IsOutdated = confirmations.Exists(confirmed =>
                confirmed.TimeMs >= completeAtMs && string.CompareOrdinal(confirmed.Manifest, saved.Name) > 0),
            GapEnd = saved.HasGap ? saved.GapEnd : null,
            ExpiredSegments = saved.Remote.Count - remote.Length,
            ExpiredUpToMs = saved.Remote.SkipLast(remote.Length).Max(static segment => (long?)segment.MaxTimestamp),
            MissingSegments = missing,
            Downloads =
                [.. remote.Where((segment, i) => i >= kept && IsWhole(remote, i) && HasRecords(log.Locate(segment)))],
            Saved = saved with
            {
                Start = Offset.Max(saved.Start, remote is [var first, ..] ? first.Start : saved.ChunksFrom),
                Remote = remote[..kept],
                CompleteAtMs = saved.CompleteAtMs == 0 ? 0 : completeAtMs,
            },
        };
    }

    /// <summary>By a listing of their folder, since a request for each segment would take too long.</summary>
    private RemoteSegment[] FindIncomplete(RestoredLog log, RemoteSegment[] segments)
    {
        HashSet<string> stored =
        [
            .. segments.Select(segment => Store.KeysOf(log.Locate(segment)).First())
                .Select(static key => key[..(key.LastIndexOf('/') + 1)]).Distinct().SelectMany(Store.Objects.List)
        ];
        return Array.FindAll(segments, segment => !stored.IsSupersetOf(Store.KeysOf(log.Locate(segment))));
    }

    private bool Exists(StoredSegment segment) => HasRecords(segment) && Has(segment, SegmentIndexKind.LeaderEpoch);

    private bool HasState(StoredSegment segment) =>
        Has(segment, SegmentIndexKind.LeaderEpoch) && Has(segment, SegmentIndexKind.ProducerSnapshot);

    private bool HasRecords(StoredSegment segment) => IsFound(() => Store.Read(segment, 0, stackalloc byte[1]));

    private bool Has(StoredSegment segment, SegmentIndexKind kind) => IsFound(() => Store.ReadIndex(segment, kind));
}
