using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>
/// Creates the internal topics of an application: before its workers join the group, and on the leader of a classic
/// group when source topics have changed. In a streams group the coordinator creates them; then this only checks the
/// plan and sets the group configs.
/// </summary>
internal sealed class TopicSetup(Topology topology, StreamsOptions options)
{
    /// <summary>Delay between checks whether a new topic exists.</summary>
    private static readonly TimeSpan RecheckDelay = TimeSpan.FromMilliseconds(50);

    private bool _areConfigsChecked;

    /// <summary>Creates the missing topics. Waits if the cluster is unavailable.</summary>
    /// <param name="known">
    /// The source topics of the current assignment with their number of partitions. The broker that is asked for all
    /// topics may not know them yet.
    /// </param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="KafkaException">The cluster rejected a topic.</exception>
    /// <exception cref="StreamsException">
    /// A source topic is missing, or an internal topic does not have the required number of partitions.
    /// </exception>
    public async Task RunAsync(IReadOnlyDictionary<string, int> known, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                await TryAsync(known, cancellation).ConfigureAwait(false);
                return;
            }
            catch (KafkaException error) when (error.IsRetriable)
            {
                // The next attempt finds the topics that were already created.
                await Task.Delay(options.RetryBackoffMax, options.Time, cancellation).ConfigureAwait(false);
            }
        }
    }

    private async Task TryAsync(IReadOnlyDictionary<string, int> known, CancellationToken cancellation)
    {
        KafkaAdmin admin = new(new AdminOptions(options));
        await using (admin.ConfigureAwait(false))
        {
            Dictionary<string, int> existing = await CountAsync(admin, cancellation).ConfigureAwait(false);
            foreach ((string topic, int partitions) in known.Where(static entry => entry.Value > 0))
            {
                existing[topic] = Math.Max(partitions, existing.GetValueOrDefault(topic));
            }

            TopicPlan plan = new(topology, options, existing);
            List<NewTopic> needed = [.. plan.InternalTopics()];
            await CheckConfigsAsync(admin, needed.FindAll(topic => existing.ContainsKey(topic.Name)), cancellation)
                .ConfigureAwait(false);
            if (options.GroupProtocol == StreamsGroupProtocol.Streams)
            {
                await GroupConfigs.ApplyAsync(admin, options, cancellation).ConfigureAwait(false);
                return;
            }

            List<NewTopic> missing = [.. needed.Where(topic => !existing.ContainsKey(topic.Name))];
            if (missing.Count > 0)
            {
                await CreateAsync(admin, missing, cancellation).ConfigureAwait(false);
                existing = await WaitUntilCreatedAsync(admin, missing, cancellation).ConfigureAwait(false);
            }

            Check(needed, existing);
        }
    }

    /// <summary>Warns, and does not fail: an application that runs with such a topic today must still start.</summary>
    private async Task CheckConfigsAsync(KafkaAdmin admin, List<NewTopic> topics, CancellationToken cancellation)
    {
        if (!_areConfigsChecked && topics.Count > 0)
        {
            try
            {
                IReadOnlyDictionary<ConfigResource, IReadOnlyList<ConfigEntry>> configs = await admin
                    .DescribeConfigsAsync([.. topics.Select(ResourceOf)], cancellation: cancellation)
                    .ConfigureAwait(false);
                topics.SelectMany(topic => InternalTopicCheck.Findings(topic, configs[ResourceOf(topic)]))
                    .ToList().ForEach(Warn);
            }
            catch (KafkaException error) when (!error.IsRetriable)
            {
                Warn($"The settings of the internal topics could not be checked: {error.Message}");
            }
        }

        _areConfigsChecked = true;

        static ConfigResource ResourceOf(NewTopic topic) => new(ConfigResourceType.Topic, topic.Name);

        void Warn(string message) => options.Warn(
            new ClientEvent(ClientEventLevel.Warning, ClientEventKind.InternalTopicMisconfigured, message)
            {
                Subject = message,
            });
    }

    private static async Task<Dictionary<string, int>> CountAsync(
        KafkaAdmin admin, CancellationToken cancellation)
    {
        IReadOnlyList<TopicDescription> topics = await admin.ListTopicsAsync(cancellation).ConfigureAwait(false);
        return topics.ToDictionary(
            static topic => topic.Name, static topic => topic.Partitions.Count, StringComparer.Ordinal);
    }

    private static async Task CreateAsync(
        KafkaAdmin admin, IReadOnlyList<NewTopic> missing, CancellationToken cancellation)
    {
        foreach (AdminResult result in await admin.CreateTopicsAsync(missing, cancellation: cancellation)
            .ConfigureAwait(false))
        {
            // Another instance may have created the topic at the same time.
            if (result.Error != ErrorCode.TopicAlreadyExists)
            {
                result.ThrowIfFailed();
            }
        }
    }

    private async Task<Dictionary<string, int>> WaitUntilCreatedAsync(
        KafkaAdmin admin, IReadOnlyList<NewTopic> created, CancellationToken cancellation)
    {
        while (true)
        {
            Dictionary<string, int> existing = await CountAsync(admin, cancellation).ConfigureAwait(false);
            if (created.All(topic => existing.ContainsKey(topic.Name)))
            {
                return existing;
            }

            await Task.Delay(RecheckDelay, options.Time, cancellation).ConfigureAwait(false);
        }
    }

    private static void Check(IReadOnlyList<NewTopic> needed, Dictionary<string, int> existing)
    {
        foreach (NewTopic topic in needed)
        {
            if (existing[topic.Name] != topic.Partitions)
            {
                throw new StreamsException(
                    $"Internal topic {topic.Name} has {existing[topic.Name]} partitions, but its source topics require "
                    + $"{topic.Partitions}. If partitions were added to a source topic, stop all instances, delete the "
                    + "internal topics of the application, and start it again.");
            }
        }
    }
}
