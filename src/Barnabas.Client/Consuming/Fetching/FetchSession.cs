using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// The client's side of an incremental fetch session with one broker (KIP-227): a request names only partitions that
/// were added, changed or removed since the last one, and the response only those with news. A pure core; only one
/// request may be in flight.
/// </summary>
/// <remarks>
/// The broker's session contains exactly the partitions in <see cref="_known"/>; otherwise the epoch is 0, which
/// requests a new session. Brokers before 1.1 and those with a full session cache respond with session id 0; then every
/// request is a full one.
/// </remarks>
internal sealed class FetchSession
{
    /// <summary>The last version that identifies topics by name; later ones use topic ids (KIP-516).</summary>
    private const short LastWithNames = 12;

    /// <summary>The last version that consumers need; later ones only add fields for replicas.</summary>
    private const short LastForConsumers = 16;

    /// <summary>The first version with the epoch of the last fetched record.</summary>
    private const short FirstWithLastEpoch = 12;

    private readonly Dictionary<Uuid, string> _names = [];
    private Dictionary<TopicPartition, Known> _known = [];
    private int _id;
    private int _epoch;
    private bool _hasIds;

    /// <summary>
    /// Returns the request for the partitions of a plan, and the highest version it may be sent with.
    /// </summary>
    /// <param name="plan">The partitions.</param>
    /// <param name="cluster">The metadata with the ids of their topics.</param>
    /// <param name="options">The options of the consumer.</param>
    /// <param name="version">The highest version that the broker supports.</param>
    public (FetchRequest Request, short Highest) Next(
        FetchPlan plan, ClusterSnapshot cluster, ConsumerOptions options, short version)
    {
        Dictionary<TopicPartition, Known> wanted = new(plan.Partitions.Count);
        bool hasIds = true;
        _names.Clear();
        foreach ((PartitionState state, long offset, int leaderEpoch, LeaderEpoch lastEpoch) in plan.Partitions)
        {
            Uuid id = cluster.Topics.TryGetValue(state.Partition.Topic, out TopicInfo? info) ? info.Id : Uuid.Zero;
            hasIds &= !id.IsZero;
            _names[id] = state.Partition.Topic;
            wanted[state.Partition] = new Known(
                offset, leaderEpoch, version >= FirstWithLastEpoch ? lastEpoch : LeaderEpoch.None, id);
        }

        if (hasIds != _hasIds)
        {
            // The request switches between topic names and ids, so the broker would not find the session's topics.
            _epoch = 0;
            _hasIds = hasIds;
        }

        FetchRequest request = new()
        {
            MaxWaitMs = plan.MayWait ? (int)options.FetchWaitMax.TotalMilliseconds : 0,
            MinBytes = options.FetchBytesMin,
            MaxBytes = options.FetchBytesMax,
            IsolationLevel = (sbyte)options.IsolationLevel,
            // Epoch 0 with the id of an existing session closes that session and opens a new one.
            SessionId = _id,
            SessionEpoch = _epoch,
            // Kafka's leaders do not check the last epoch if they name a preferred replica of this rack.
            RackId = wanted.Values.Any(static known => known.LastEpoch != LeaderEpoch.None) ? "" : options.Rack ?? "",
        };
        if (_epoch == 0)
        {
            _known = [];
        }

        AddChanged(request, plan, wanted, options.PartitionFetchBytesMax);
        AddForgotten(request, wanted);
        _known = wanted;
        return (request, hasIds ? LastForConsumers : LastWithNames);
    }

    /// <summary>
    /// Processes a response. Returns false if it contains only a session error; the next request is then a full one.
    /// </summary>
    public bool OnResponse(FetchResponse response)
    {
        switch ((ErrorCode)response.ErrorCode)
        {
            case ErrorCode.None:
                int nextEpoch = _epoch == int.MaxValue ? 1 : _epoch + 1;
                _epoch = response.SessionId == 0 ? 0 : nextEpoch;
                _id = response.SessionId;
                return true;
            case ErrorCode.FetchSessionIdNotFound:
                Reset();
                return false;
            default:
                _epoch = 0;
                return false;
        }
    }

    /// <summary>
    /// Call when no response arrived: the state of the broker's session is unknown, so the next request opens a new
    /// one.
    /// </summary>
    public void Reset()
    {
        _id = 0;
        _epoch = 0;
    }

    /// <summary>
    /// Returns the name of a topic in a response, which contains either the name or the id; empty if the id is unknown.
    /// </summary>
    public string NameOf(FetchResponse.FetchableTopicResponse topic) =>
        topic.Topic.Length > 0 ? topic.Topic : _names.GetValueOrDefault(topic.TopicId, "");

    private void AddChanged(
        FetchRequest request, FetchPlan plan, Dictionary<TopicPartition, Known> wanted, int partitionBytesMax)
    {
        Dictionary<string, FetchRequest.FetchTopic> topics = new(StringComparer.Ordinal);
        foreach (PartitionState state in plan.Partitions.Select(static planned => planned.State))
        {
            Known now = wanted[state.Partition];
            if (_known.TryGetValue(state.Partition, out Known before) && before == now)
            {
                continue;
            }

            string name = state.Partition.Topic;
            if (!topics.TryGetValue(name, out FetchRequest.FetchTopic? topic))
            {
                topics.Add(name, topic = new FetchRequest.FetchTopic { Topic = name, TopicId = now.TopicId });
                request.Topics.Add(topic);
            }

            topic.Partitions.Add(new FetchRequest.FetchPartition
            {
                Partition = state.Partition.Partition,
                CurrentLeaderEpoch = now.LeaderEpoch,
                FetchOffset = now.Offset,
                LastFetchedEpoch = now.LastEpoch.Value,
                PartitionMaxBytes = partitionBytesMax,
            });
        }
    }

    private void AddForgotten(FetchRequest request, Dictionary<TopicPartition, Known> wanted)
    {
        Dictionary<(string, Uuid), FetchRequest.ForgottenTopic> topics = [];
        foreach ((TopicPartition partition, Known before) in _known)
        {
            // A topic that was deleted and created again has a new id, so the old one must be removed from the session.
            if (wanted.TryGetValue(partition, out Known now) && now.TopicId == before.TopicId)
            {
                continue;
            }

            if (!topics.TryGetValue((partition.Topic, before.TopicId), out FetchRequest.ForgottenTopic? topic))
            {
                topic = new FetchRequest.ForgottenTopic { Topic = partition.Topic, TopicId = before.TopicId };
                topics.Add((partition.Topic, before.TopicId), topic);
                request.ForgottenTopicsData.Add(topic);
            }

            topic.Partitions.Add(partition.Partition);
        }
    }

    private readonly record struct Known(long Offset, int LeaderEpoch, LeaderEpoch LastEpoch, Uuid TopicId);
}
