using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Adds our own fields to a response of DescribeCluster: the state of this node and its recent events. Only for a
/// client that asks for them and may describe the cluster.
/// </summary>
/// <param name="problems">See <see cref="BrokerNode.Problems"/>.</param>
internal sealed class NodeReport(
    IControllerChannel controller,
    LogDirectories directories,
    UnwritableDirectories unwritable,
    BackgroundRecovery recovery,
    LocalTopics topics,
    RecentEvents events,
    Func<IReadOnlyList<string>> problems,
    TimeProvider time)
{
    private readonly long _startedMs = time.UnixMilliseconds;

    /// <summary>Returns why no controller can act for this broker, although one may be known.</summary>
    public Func<string?>? Disconnected { get; init; }

    public static bool IsRequested(DescribeClusterRequest message) =>
        message.IncludeNodeState || message.RecentEventsMax > 0;

    public void AddTo(DescribeClusterResponse response, Request request, DescribeClusterRequest message)
    {
        if (message.IncludeNodeState)
        {
            AddState(response);
        }

        if (message.RecentEventsMax <= 0)
        {
            return;
        }

        response.RecentEvents.AddRange(Events(request, message).TakeLast(message.RecentEventsMax));

        if (message is { EventsOfTopic: { } topic, EventsOfPartition: >= 0 }
            && request.Sees(Permission.Topic(AccessOperation.Describe), topic)
            && topics.Find(new TopicPartition(topic, message.EventsOfPartition)) is { } partition)
        {
            response.ReplicaProblem = partition.IsOnline ? partition.Log.OfflineReason : partition.OfflineReason;
            response.Followers.AddRange(partition.Leader.FollowerLags(time.Monotonic).Select(static follower =>
                new DescribeClusterResponse.FollowerLag
                {
                    BrokerId = follower.Id.Value,
                    Records = follower.Records,
                    BehindMs = follower.Behind is { } behind ? (long)behind.TotalMilliseconds : -1,
                }));
        }
    }

    private void AddState(DescribeClusterResponse response)
    {
        response.StartedMs = _startedMs;
        response.ControllerProblem = Disconnected?.Invoke() ?? controller.UnavailableReason;
        response.Problems.AddRange(problems());
        response.OfflineDirectories.AddRange(directories.All
            .Where(static directory => directory.OfflineReason is not null)
            .Select(static directory => KeyValuePair.Create(directory.Path, directory.OfflineReason!))
            .Concat(directories.Unusable)
            .Select(static entry =>
                new DescribeClusterResponse.OfflineDirectory { Path = entry.Key, Reason = entry.Value }));
        response.IsStalled = unwritable.IsStalled;
        response.LogsInRecovery = recovery.Remaining;
        foreach (LogDirectory directory in directories.All.Where(static directory => directory.OfflineReason is null))
        {
            if (unwritable.CauseOf(directory) is var (problem, fault))
            {
                response.UnwritableDirectories.Add(
                    new() { Path = directory.Path, Reason = problem, Fault = (sbyte)fault });
            }
        }
    }

    private IEnumerable<DescribeClusterResponse.RecentEvent> Events(Request request, DescribeClusterRequest message)
    {
        Dictionary<string, bool> visible = new(StringComparer.Ordinal);
        foreach (RecentEvent happened in events.All())
        {
            if (SubjectOf(happened) is { } subject)
            {
                DescribeClusterResponse.RecentEvent reported = new()
                {
                    TimeMs = happened.TimeMs,
                    Kind = happened.Kind,
                    BrokerId = happened.Broker.Value,
                    Subject = subject,
                    Text = happened.Text,
                };
                reported.Partitions.AddRange(happened.Partitions.Zip(happened.Epochs)
                    .Where(pair => IsShown(pair.First))
                    .Select(static pair => new DescribeClusterResponse.ChangedPartition
                    {
                        Topic = pair.First.Topic,
                        Partition = pair.First.Partition,
                        FirstEpoch = pair.Second.First,
                        LastEpoch = pair.Second.Last,
                    }));
                yield return reported;
            }
        }

        // Null for an event that the client has not requested, or may not see.
        string? SubjectOf(RecentEvent happened)
        {
            if (happened.Group is { } group)
            {
                bool isWanted =
                    message.EventsOfGroup is { } requested ? requested == group : message.EventsOfTopic is null;
                return isWanted && request.Sees(Permission.Group(AccessOperation.Describe), group) ? group : null;
            }

            if (message.EventsOfGroup is not null)
            {
                return null;
            }

            if (happened.Partitions.Length == 0)
            {
                return "";
            }

            return PartitionNames.Of(happened.Partitions.Where(IsShown)) is { Length: > 0 } names ? names : null;
        }

        bool IsShown(TopicPartition partition)
        {
            if ((message.EventsOfTopic ?? partition.Topic) != partition.Topic
                || (message.EventsOfPartition >= 0 && message.EventsOfPartition != partition.Partition))
            {
                return false;
            }

            if (!visible.TryGetValue(partition.Topic, out bool isVisible))
            {
                isVisible = request.Sees(Permission.Topic(AccessOperation.Describe), partition.Topic);
                visible[partition.Topic] = isVisible;
            }

            return isVisible;
        }
    }
}
