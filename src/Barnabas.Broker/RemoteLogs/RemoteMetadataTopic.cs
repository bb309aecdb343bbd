using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Storage;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>
/// Reads all of <c>__remote_log_metadata</c> and writes to it, as a client of its leaders, which may be brokers of
/// Apache Kafka. On the tiering mailbox, except for <see cref="Find"/>.
/// </summary>
internal sealed class RemoteMetadataTopic(
    TieringContext context, TieringChannels channels, IControllerChannel controller)
{
    private const string Name = RemoteLogRecords.Topic;
    private const int FetchWaitMs = 500;
    private const int PartitionBytesMax = 1 << 20;
    private const int WriteTimeoutMs = 8_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly RemoteMetadataPartition[] _partitions =
    [
        .. Enumerable.Range(0, context.Settings.TopicPartitionCount).Select(static i => new RemoteMetadataPartition(i))
    ];

    private readonly HashSet<BrokerId> _fetching = [];
    private readonly RecordScratch _scratch = new();
    private Uuid _topicId;
    private bool _isCreating;
    private bool _isLimited;
    private string? _topicProblem;

    /// <summary>The partitions that have remote segments, in no particular order.</summary>
    public IEnumerable<RemoteSegments> Logs =>
        _partitions.Where(static partition => partition.IsLoaded).SelectMany(static partition => partition.Logs.Values);

    public bool IsLoaded => _partitions.All(static partition => partition.IsLoaded);

    /// <summary>Null until the metadata of the partition are loaded.</summary>
    public RemoteSegments? Find(string topic, TopicIdPartition id) =>
        PartitionOf(id) is { IsLoaded: true } loaded ? loaded.Logs.GetValueOrDefault(id) ?? new(topic, id) : null;

    /// <summary>Why a partition of the topic cannot be read; null if all can.</summary>
    public string? FindProblem() => _partitions.Select(ProblemIn).OfType<string>().FirstOrDefault();

    public string? ProblemOf(TopicIdPartition id) => ProblemIn(PartitionOf(id));

    /// <summary>How far the metadata of a partition are read.</summary>
    public long? PositionOf(TopicIdPartition id) => PartitionOf(id).Position;

    /// <summary>False if segments of a partition may be listed elsewhere, because the topic has grown.</summary>
    public bool FindsAllOf(TopicIdPartition id) =>
        _partitions.All(
            partition => partition.IsLoaded && (partition == PartitionOf(id) || !partition.Logs.ContainsKey(id)));

    public bool IsLedHere(TopicIdPartition id) => StateOf(PartitionOf(id))?.Leader == context.Cluster.Self;

    /// <summary>To be called regularly. The topic is created when it is first needed.</summary>
    public void Poll(bool isNeeded)
    {
        context.Cluster.Image.Topics.TryGet(Name, out TopicImage? topic);
        Uuid id = topic?.PartitionCount == _partitions.Length ? topic.Id : Uuid.Zero;
        if (topic is null && isNeeded)
        {
            Create();
        }
        else if (topic is not null && topic.PartitionCount != _partitions.Length)
        {
            // Brokers that disagree about the number would not find each other's records.
            OnTopicProblem($"{Name} has {topic.PartitionCount} partitions, but "
                + $"rlmm.config.remote.log.metadata.topic.num.partitions is {_partitions.Length}. That must be the "
                + "number with which the topic was created: with another, remote segments are not found");
        }

        ReportLimits(topic);
        if (id != _topicId)
        {
            (_topicId, _topicProblem) = (id, null);
            Array.ForEach(_partitions, Forget);
        }

        Array.ForEach(_partitions, partition => partition.EndWaits(context.Now));
        Fetch();
    }

    /// <summary>Records new states of segments. After a failure they may or may not have been recorded.</summary>
    /// <param name="done">Gets null when they were replicated and read back.</param>
    public void Publish(
        RemoteSegments log, IEnumerable<RemoteSegment> segments, RemoteSegmentState state, Action<string?> done)
    {
        RecordBatchBuilder batch = new(context.Codecs, Array.MaxLength);
        batch.Reset(new RecordBatchTemplate());
        foreach (RemoteSegment segment in segments)
        {
            RemoteSegment changed = segment with { State = state, EventTimestamp = context.NowMs };
            byte[] value = RemoteLogRecords.Encode(new(log.Topic, log.Partition, changed), context.Cluster.Self);
            batch.TryAppend(changed.EventTimestamp, (byte[]?)null, value, []);
        }

        (RemoteMetadataPartition partition, int count) = (PartitionOf(log.Partition), batch.RecordCount);
        ProduceRequest request = new() { Acks = -1, TimeoutMs = WriteTimeoutMs };
        request.TopicData.Add(new()
        {
            Name = Name,
            TopicId = _topicId,
            PartitionData = [new() { Index = partition.Number, Records = batch.Build() }],
        });
        Send<ProduceResponse>(partition, request, (response, failure) =>
        {
            var result = response?.Responses.FirstOrDefault()?.PartitionResponses.FirstOrDefault();
            Await(partition, result?.BaseOffset + count, failure ?? ErrorOf(result?.ErrorCode), done);
        });
    }

    /// <summary>Calls back with null when everything that was recorded for a partition until now is applied.</summary>
    public void CatchUp(TopicIdPartition id, Action<string?> done)
    {
        RemoteMetadataPartition partition = PartitionOf(id);
        ListOffset(partition, SearchedTimestamp.Latest, (end, problem) => Await(partition, end, problem, done));
    }

    private static string? ErrorOf(short? code) => code == 0 ? null : $"{(ErrorCode)(code ?? -1)}";

    private string? ProblemIn(RemoteMetadataPartition partition) =>
        _topicProblem ?? (partition.Problem is { } problem ? $"{partition} cannot be read: {problem}" : null);

    private RemoteMetadataPartition PartitionOf(TopicIdPartition id) =>
        Volatile.Read(ref _partitions[RemoteLogRecords.PartitionOf(id, _partitions.Length)]);

    private PartitionImage? StateOf(RemoteMetadataPartition partition) =>
        context.Cluster.Image.FindPartition(new(_topicId, partition.Number)) is { HasLeader: true } led ? led : null;

    private void Forget(RemoteMetadataPartition partition)
    {
        Volatile.Write(ref _partitions[partition.Number], new(partition.Number));
        partition.Position = null;
        partition.EndWaits(MonotonicTime.Never);
    }

    private void Await(RemoteMetadataPartition partition, long? end, string? problem, Action<string?> done)
    {
        if (problem is not null || _partitions[partition.Number] != partition)
        {
            done($"{partition} is not available: {problem ?? "it was truncated"}");
            return;
        }

        partition.Await(end!.Value, context.Now + Timeout, done);
        partition.EndWaits(context.Now);
    }

    private void Fetch()
    {
        MonotonicTime now = context.Now;
        foreach (var led in _partitions.Where(partition => partition.NextRequest <= now)
            .GroupBy(partition => StateOf(partition)?.Leader))
        {
            foreach (RemoteMetadataPartition partition in led.Where(
                partition => led.Key is not null && partition.Position is null))
            {
                partition.NextRequest = MonotonicTime.Never;
                ListOffset(partition, SearchedTimestamp.Earliest, (start, problem) =>
                {
                    partition.Position = problem is null ? start : null;
                    EndRequest(partition, problem);
                    Fetch();
                });
            }

            if (led.Key is not { } leader)
            {
                led.ToList().ForEach(static partition => partition.Problem = "it has no leader");
            }
            else if (led.Where(static partition => partition.Position >= 0).ToArray() is [_, ..] due
                && _fetching.Add(leader))
            {
                Fetch(leader, due);
            }
        }
    }

    private void Fetch(BrokerId leader, RemoteMetadataPartition[] partitions)
    {
        FetchRequest request = new()
        {
            MaxWaitMs = partitions.All(static partition => partition.IsLoaded) ? FetchWaitMs : 0,
            MinBytes = 1,
            MaxBytes = 4 * PartitionBytesMax,
            Topics = [new() { Topic = Name, TopicId = _topicId }],
        };
        foreach (RemoteMetadataPartition partition in partitions)
        {
            partition.NextRequest = MonotonicTime.Never;
            request.Topics[0].Partitions.Add(new()
            {
                Partition = partition.Number,
                CurrentLeaderEpoch = StateOf(partition)?.LeaderEpoch.Value ?? 0,
                FetchOffset = partition.Position!.Value,
                LastFetchedEpoch = partition.LastEpoch.Value,
                PartitionMaxBytes = PartitionBytesMax,
            });
        }

        Send<FetchResponse>(partitions[0], request, (response, failure) =>
        {
            _fetching.Remove(leader);
            foreach (RemoteMetadataPartition partition in partitions.Where(
                partition => _partitions[partition.Number] == partition))
            {
                var data = response?.Responses.FirstOrDefault()?.Partitions
                    .Find(item => item.PartitionIndex == partition.Number);
                if (data is { ErrorCode: (short)ErrorCode.OffsetOutOfRange } or { DivergingEpoch.Epoch: >= 0 })
                {
                    context.Report("rely on", $"{partition}", "it has lost records, and is read again");
                    Forget(partition);
                    continue;
                }

                EndRequest(
                    partition, failure ?? ErrorOf(data?.ErrorCode) ?? partition.Apply(data!, _scratch, context.Codecs));
                partition.EndWaits(context.Now);
            }

            Fetch();
        });
    }

    private void EndRequest(RemoteMetadataPartition partition, string? problem)
    {
        // A single failure is normal when the leader changes.
        if (problem is not null && problem == partition.Problem)
        {
            context.Report("read the metadata in", $"{partition}", problem);
        }

        (partition.Problem, partition.NextRequest) = (problem, problem is null ? default : context.Now + Pause);
    }

    private void ListOffset(RemoteMetadataPartition partition, long timestamp, Action<long?, string?> done)
    {
        ListOffsetsRequest request = new() { ReplicaId = -1, Topics = [new() { Name = Name }] };
        request.Topics[0].Partitions.Add(new()
        {
            PartitionIndex = partition.Number,
            CurrentLeaderEpoch = StateOf(partition)?.LeaderEpoch.Value ?? 0,
            Timestamp = timestamp,
        });
        Send<ListOffsetsResponse>(partition, request, (response, failure) =>
        {
            var result = response?.Topics.FirstOrDefault()?.Partitions.FirstOrDefault();
            done(result?.Offset, failure ?? ErrorOf(result?.ErrorCode));
        });
    }

    private void Send<TResponse>(RemoteMetadataPartition to, IApiMessage request, Action<TResponse?, string?> done)
        where TResponse : class, IMessage<TResponse>, new()
    {
        if (StateOf(to)?.Leader is not { } leader)
        {
            context.Mailbox.Post(new ActionItem(() => done(null, "it has no leader")));
            return;
        }

        channels.To(leader, request is FetchRequest ? "reader" : "writer").Send(new PeerCall<TResponse>(
            request,
            Timeout,
            context.Mailbox,
            result => done(result.Response, result.HasResponse ? null : result.Failure.Reason))
        {
            IsObsolete = () => !ClusterView.IsAlive(context.Cluster.Image, leader),
        });
    }

    private void Create()
    {
        if (_isCreating)
        {
            return;
        }

        _isCreating = true;
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = Name,
            NumPartitions = _partitions.Length,
            ReplicationFactor = context.Settings.TopicReplicationFactor,
            Configs =
            [
                new() { Name = "cleanup.policy", Value = "delete" },
                new() { Name = "retention.ms", Value = $"{context.Settings.TopicRetentionMs}" },
                new() { Name = "retention.bytes", Value = "-1" },
                // Local segments are deleted because of these records, so they must survive a power failure.
                new() { Name = "flush.messages", Value = "1" },
                new() { Name = "min.insync.replicas", Value = $"{context.Settings.TopicInSyncReplicasMin}" },
                new() { Name = "unclean.leader.election.enable", Value = "false" },
                new() { Name = TieredTopics.Key, Value = "false" },
            ],
        };
        CreateTopicsCommand command = new(new CreateTopicsRequest { TimeoutMs = WriteTimeoutMs, Topics = [topic] });
        controller.Submit(command, new ActionItem(OnCreated), context.Mailbox);

        void OnCreated()
        {
            _isCreating = false;
            if (_topicId.IsZero
                && command.Response.Topics is [{ ErrorCode: not (0 or (short)ErrorCode.TopicAlreadyExists) } result])
            {
                OnTopicProblem($"{Name} cannot be created: {result.ErrorMessage ?? ErrorOf(result.ErrorCode)}");
            }
        }
    }

    private void ReportLimits(TopicImage? topic)
    {
        bool wasLimited = _isLimited;
        _isLimited = topic is not null
            && context.Configs.TopicSettings(context.Cluster.Image, Name) is var settings
            && (settings.Retention is not null || settings.RetentionBytes is not null
                || settings.CleanupPolicies.HasFlag(CleanupPolicies.Compact));
        if (_isLimited && !wasLimited)
        {
            context.Events.ClusterImpaired(
                $"The retention or compaction that is set for {Name} is ignored, because remote records would become "
                + "unreadable. Apache Kafka would apply it: set retention.ms=-1, retention.bytes=-1 and "
                + "cleanup.policy=delete");
        }
    }

    private void OnTopicProblem(string problem)
    {
        _topicProblem = problem;
        context.Report("keep", "its metadata", problem);
    }
}
