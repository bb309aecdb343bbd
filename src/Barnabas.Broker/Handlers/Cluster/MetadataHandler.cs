using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Metadata (3): brokers, topics and leaders. From version 1 null means all topics, from version 4 the client may
/// forbid creating topics, version 7 adds leader epochs, version 8 authorized operations (KIP-430), and from version 12
/// topics can be named by id (KIP-516).
/// </summary>
internal sealed class MetadataHandler(ClusterView cluster, TopicAutoCreation autoCreation)
    : MessageHandler<MetadataRequest>
{
    /// <summary>Describing this many partitions takes a reactor about a millisecond.</summary>
    private const int ShortPartitionsMax = 1000;

    private static readonly Permission DescribeTopic = Permission.Topic(AccessOperation.Describe);

    public override ApiKey Api => ApiKey.Metadata;

    protected override AccessRule<MetadataRequest> Requires => InHandler(
        DescribeTopic,
        Permission.Topic(AccessOperation.Create),
        Permission.Cluster(AccessOperation.Create),
        Permission.Cluster(AccessOperation.Describe));

    protected override bool IsLong(short version, MetadataRequest message)
    {
        TopicsImage topics = cluster.Image.Topics;
        if (IsForAllTopics(version, message))
        {
            return topics.PartitionCount > ShortPartitionsMax;
        }

        int partitions = 0;
        foreach (MetadataRequest.MetadataRequestTopic requested in message.Topics!)
        {
            if (topics.TryGet(requested.Name, out TopicImage? topic) || topics.TryGet(requested.TopicId, out topic))
            {
                partitions += topic.PartitionCount;
            }
        }

        return partitions > ShortPartitionsMax;
    }

    protected override void Handle(Request request, MetadataRequest message)
    {
        if (!cluster.TryAdmit(request.Connection.Id))
        {
            request.Abort();
            return;
        }

        if (DelayedMetadata.IsNeeded(cluster, out MetadataImage image))
        {
            Delay(request, message);
        }
        else
        {
            Respond(request, message, image);
        }
    }

    private void Delay(Request request, MetadataRequest message) =>
        new DelayedMetadata(cluster, request, image => Respond(request, message, image)).Start();

    private void Respond(Request request, MetadataRequest message, MetadataImage image)
    {
        MetadataResponse response = new()
        {
            ClusterId = cluster.ClusterId,
            ControllerId = cluster.ForwarderIn(image),
        };
        AddBrokers(image, request.Context.ListenerName, response);
        if (message.IncludeClusterAuthorizedOperations)
        {
            response.ClusterAuthorizedOperations = AuthorizedOperations.OnCluster(request);
        }

        TopicDescriber describer = new(image, message, request);
        if (IsForAllTopics(request.Version, message))
        {
            IReadOnlyList<TopicImage> all = image.Topics.SortedByName();
            all = request.Authorizer is null ? all : Visible(request, all);
            Reply(request, response, all.Count, index => describer.Describe(all[index]));
        }
        else
        {
            List<NamedTopic> named = Find(request, message, image);
            Reply(request, response, named.Count, index => describer.Describe(named[index]));
        }
    }

    private static bool IsForAllTopics(short version, MetadataRequest message) =>
        message.Topics is null || (version == 0 && message.Topics.Count == 0);

    private static void Reply(
        Request request,
        MetadataResponse response,
        int topics,
        Func<int, MetadataResponse.MetadataResponseTopic> describe)
    {
        if (request.IsLong)
        {
            new MetadataReply(request, response, topics, describe).Start();
            return;
        }

        for (int i = 0; i < topics; i++)
        {
            response.Topics.Add(describe(i));
        }

        request.Reply(response);
    }

    /// <summary>
    /// Each topic once; or all refused if the request combines names and ids in a way its version does not allow.
    /// </summary>
    private List<NamedTopic> Find(Request request, MetadataRequest message, MetadataImage image)
    {
        // Ids exist since version 10, but brokers support them only since version 12 (KAFKA-12701).
        if (request.Version < 12
            && message.Topics!.Exists(static requested => requested.Name is null || !requested.TopicId.IsZero))
        {
            return message.Topics.ConvertAll(static requested => new NamedTopic(
                null, requested.Name ?? string.Empty, requested.TopicId, ErrorCode.InvalidRequest));
        }

        HashSet<string> names = new(StringComparer.Ordinal);
        HashSet<Uuid> ids = [];
        List<NamedTopic> found = [];
        bool byId = message.Topics!.Exists(static topic => !topic.TopicId.IsZero);
        foreach (MetadataRequest.MetadataRequestTopic requested in message.Topics)
        {
            if (byId)
            {
                if (!requested.TopicId.IsZero && ids.Add(requested.TopicId))
                {
                    found.Add(FindById(request, image, requested.TopicId));
                }
            }
            else if (requested.Name is { } name && names.Add(name))
            {
                found.Add(FindByName(request, message, image, name));
            }
        }

        return found;
    }

    private static List<TopicImage> Visible(Request request, IReadOnlyList<TopicImage> topics) =>
        [.. topics.Where(topic => request.Sees(DescribeTopic, topic.Name))];

    /// <summary>A client that may not describe the topic does not learn its name.</summary>
    private static NamedTopic FindById(Request request, MetadataImage image, Uuid id)
    {
        if (!image.Topics.TryGet(id, out TopicImage? topic))
        {
            return new NamedTopic(null, null, id, ErrorCode.UnknownTopicId);
        }

        return request.Allows(DescribeTopic, topic.Name)
            ? new NamedTopic(topic, null, id, ErrorCode.None)
            : new NamedTopic(null, null, id, DescribeTopic.Error);
    }

    /// <summary>A client that may not describe the topic learns neither its id nor whether it exists.</summary>
    private NamedTopic FindByName(Request request, MetadataRequest message, MetadataImage image, string name)
    {
        if (!request.Allows(DescribeTopic, name))
        {
            return new NamedTopic(null, name, default, DescribeTopic.Error);
        }

        return image.Topics.TryGet(name, out TopicImage? topic)
            ? new NamedTopic(topic, name, topic.Id, ErrorCode.None)
            : new NamedTopic(null, name, default, ErrorOfUnknown(request, message, name));
    }

    private static void AddBrokers(MetadataImage image, string listenerName, MetadataResponse response)
    {
        foreach (BrokerRegistration broker in image.Brokers.Values)
        {
            if (ClusterView.AliveEndpoint(image, broker.Id, listenerName) is { } endpoint)
            {
                response.Brokers.Add(new MetadataResponse.MetadataResponseBroker
                {
                    NodeId = broker.Id.Value,
                    Host = endpoint.Host,
                    Port = endpoint.Port,
                    Rack = broker.Rack,
                });
            }
        }
    }

    private ErrorCode ErrorOfUnknown(Request request, MetadataRequest message, string name)
    {
        if (request.Authorizer is not null
            && message.AllowAutoTopicCreation
            && autoCreation.IsEnabled
            && !request.HoldsOnCluster(AccessOperation.Create)
            && !request.Allows(Permission.Topic(AccessOperation.Create), name))
        {
            return ErrorCode.TopicAuthorizationFailed;
        }

        if (TopicName.Problem(name) is not null)
        {
            return ErrorCode.InvalidTopicException;
        }

        if (!message.AllowAutoTopicCreation)
        {
            return ErrorCode.UnknownTopicOrPartition;
        }

        return autoCreation.TryCreate(name, request.Authorizer is null ? null : request);
    }

    /// <summary>A requested topic.</summary>
    /// <param name="Topic">Null if it cannot be described, which <paramref name="Error"/> explains.</param>
    private readonly record struct NamedTopic(TopicImage? Topic, string? Name, Uuid Id, ErrorCode Error);

    /// <summary>Describes topics as one request asks for it.</summary>
    private sealed class TopicDescriber(MetadataImage image, MetadataRequest message, Request request)
    {
        private readonly short _version = request.Version;
        private readonly string _listenerName = request.Context.ListenerName;

        public MetadataResponse.MetadataResponseTopic Describe(NamedTopic named)
        {
            if (named.Topic is { } topic)
            {
                return Describe(topic);
            }

            bool isDenied = named.Error == ErrorCode.TopicAuthorizationFailed;
            MetadataResponse.MetadataResponseTopic refused = new()
            {
                ErrorCode = (short)named.Error,
                Name = named.Name,
                TopicId = named.Id,
                IsInternal = !isDenied && named.Name is not null && InternalTopics.Contains(named.Name),
            };
            if (message.IncludeTopicAuthorizedOperations && named.Id.IsZero && !isDenied)
            {
                refused.TopicAuthorizedOperations = AuthorizedOperations.OnTopic(request, named.Name ?? string.Empty);
            }

            return refused;
        }

        public MetadataResponse.MetadataResponseTopic Describe(TopicImage topic)
        {
            MetadataResponse.MetadataResponseTopic described = new()
            {
                Name = topic.Name,
                TopicId = topic.Id,
                IsInternal = InternalTopics.Contains(topic.Name),
                Partitions = new List<MetadataResponse.MetadataResponsePartition>(topic.PartitionCount),
            };
            for (int number = 0; number < topic.PartitionLimit; number++)
            {
                if (topic.TryGetPartition(number, out PartitionImage? partition))
                {
                    described.Partitions.Add(
                        TopicDescriptions.ForMetadata(image, number, partition, _listenerName, _version));
                }
            }

            if (message.IncludeTopicAuthorizedOperations)
            {
                described.TopicAuthorizedOperations = AuthorizedOperations.OnTopic(request, topic.Name);
            }

            return described;
        }
    }
}
