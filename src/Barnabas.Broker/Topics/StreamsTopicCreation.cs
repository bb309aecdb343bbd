using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Creates the repartition and changelog topics of streams groups, in the name of the member whose heartbeat has found
/// them missing (KIP-1071). A group has at most one pending creation, and pauses after a failure. From any thread.
/// </summary>
internal sealed class StreamsTopicCreation(
    LiveConfigs configs,
    ClientQuotas quotas,
    IControllerChannel controller,
    IMailbox mailbox,
    TimeProvider time,
    IBrokerEvents events)
{
    /// <summary>The groups with a pending or failed creation; others try again with their next heartbeat.</summary>
    private const int GroupsMax = 1024;

    /// <summary>What a controller accepts in one request; the next heartbeat asks for the other topics.</summary>
    private const int PartitionsPerRequestMax = 10_000;

    private const int ReportedFailuresMax = 3;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Attempt> _byGroup = new(StringComparer.Ordinal);

    /// <summary>Starts the creation if it is due. Returns why the last one failed; null if it did not.</summary>
    /// <param name="pause">The time from a failure to the next attempt.</param>
    public string? Create(
        string groupId, IReadOnlyList<CreateTopicsRequest.CreatableTopic> topics, Request cause, TimeSpan pause)
    {
        if (!TryBegin(groupId, out string? failure))
        {
            return failure;
        }

        CreateTopicsRequest request = new() { TimeoutMs = (int)configs.Node.Network.RequestTimeout.TotalMilliseconds };
        long partitions = 0;
        request.Topics.AddRange(topics.TakeWhile((topic, place) =>
            (partitions += topic.NumPartitions) <= PartitionsPerRequestMax || place == 0));
        CreateTopicsCommand command = new(request)
        {
            MutationQuota = MutationQuota.Of(cause, quotas, time, firstStrict: 0),
        };
        short version = ApiKeys.Get(ApiKey.CreateTopics).HighestStableVersion;
        controller.Submit(
            command,
            new Completion(this, groupId, command, pause),
            mailbox,
            new ForwardedClient(version, cause.ClientId, cause.Context));
        return failure;
    }

    private bool TryBegin(string groupId, out string? failure)
    {
        MonotonicTime now = time.Monotonic;
        lock (_lock)
        {
            bool isKnown = _byGroup.TryGetValue(groupId, out Attempt last);
            failure = last.Failure;
            if (!isKnown && _byGroup.Count >= GroupsMax)
            {
                foreach (string due in _byGroup.Keys.Where(id => _byGroup[id].RetryAt <= now).ToList())
                {
                    _byGroup.Remove(due);
                }
            }

            bool isDue = isKnown ? last.RetryAt <= now : _byGroup.Count < GroupsMax;
            if (isDue)
            {
                _byGroup[groupId] = new Attempt(RetryAt: null, failure);
            }

            return isDue;
        }
    }

    private void OnDone(string groupId, CreateTopicsResponse response, TimeSpan pause)
    {
        // A topic exists already if this broker has not yet seen the result of the previous attempt.
        List<CreateTopicsResponse.CreatableTopicResult> failed = response.Topics.FindAll(
            static topic => (ErrorCode)topic.ErrorCode is not (ErrorCode.None or ErrorCode.TopicAlreadyExists));
        string failure = string.Join(", ", failed
            .Take(ReportedFailuresMax)
            .Select(static topic => $"{topic.Name} ({topic.ErrorMessage ?? ((ErrorCode)topic.ErrorCode).ToString()})"))
            + (failed.Count > ReportedFailuresMax ? $" and {failed.Count - ReportedFailuresMax} more" : "");
        Attempt last;
        lock (_lock)
        {
            _byGroup.Remove(groupId, out last);
            if (failed.Count > 0)
            {
                _byGroup[groupId] = new Attempt(time.Monotonic + pause, failure);
            }
        }

        if (failed.Count > 0 && failure != last.Failure)
        {
            events.TopicCreationFailed(failed[0].Name, (ErrorCode)failed[0].ErrorCode, failed[0].ErrorMessage);
        }
    }

    /// <param name="RetryAt">Null while the creation is pending.</param>
    private readonly record struct Attempt(MonotonicTime? RetryAt, string? Failure);

    private sealed class Completion(
        StreamsTopicCreation owner, string groupId, CreateTopicsCommand command, TimeSpan pause) : WorkItem
    {
        public override void Run() => owner.OnDone(groupId, command.Response, pause);
    }
}
