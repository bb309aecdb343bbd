using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>
/// Commits offsets even if some of their topics have been deleted. The coordinator rejects the offsets of those, and
/// the client then repeats the whole commit, because it cannot know whether the topics are deleted or too new.
/// </summary>
internal sealed class OffsetCommit(StreamsOptions options)
{
    /// <summary>How long a commit may take before the metadata of its topics is read.</summary>
    private static readonly TimeSpan UsualMax = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How often in a row the metadata must lack a topic until it counts as deleted, if the application may not ask the
    /// controller.
    /// </summary>
    private const int LooksMax = 10;

    /// <summary>How often in a row the metadata has lacked a topic.</summary>
    private readonly Dictionary<string, int> _looks = new(StringComparer.Ordinal);

    /// <summary>
    /// Whether topics were missing last time. Their partitions remain assigned until the next rebalance.
    /// </summary>
    private bool _areTopicsMissing;

    /// <param name="offsets">The offsets to commit.</param>
    /// <param name="commit">Commits offsets. Can be called again after it was cancelled.</param>
    /// <param name="cancellation">Stops waiting.</param>
    /// <returns>The committed offsets: all except those of deleted topics.</returns>
    public async Task<IReadOnlyDictionary<TopicPartition, CommittedOffset>> RunAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets,
        Func<IReadOnlyDictionary<TopicPartition, CommittedOffset>, CancellationToken, Task> commit,
        CancellationToken cancellation)
    {
        IReadOnlyDictionary<TopicPartition, CommittedOffset> existing =
            _areTopicsMissing ? await ExistingAsync(offsets, cancellation).ConfigureAwait(false) : offsets;
        while (true)
        {
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            Task committing = commit(existing, attempt.Token);
            int count = existing.Count;
            while (existing.Count == count)
            {
                await committing.WaitAsync(UsualMax, options.Time, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (committing.IsCompleted)
                {
                    await committing.ConfigureAwait(false);
                    return existing;
                }

                existing = await ExistingAsync(existing, cancellation).ConfigureAwait(false);
            }

            await attempt.CancelAsync().ConfigureAwait(false);
            await committing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The offsets of all topics except those that are certainly deleted.</summary>
    private async Task<IReadOnlyDictionary<TopicPartition, CommittedOffset>> ExistingAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets, CancellationToken cancellation)
    {
        KafkaAdmin admin = new(new AdminOptions(options));
        await using (admin.ConfigureAwait(false))
        {
            try
            {
                HashSet<string> missing = [.. offsets.Keys.Select(static partition => partition.Topic)];
                foreach (TopicDescription known in await admin.DescribeTopicsAsync(missing, cancellation: cancellation)
                    .ConfigureAwait(false))
                {
                    missing.Remove(known.Name);
                    _looks.Remove(known.Name);
                }

                if (missing.Count > 0)
                {
                    // The metadata of a broker can be old. Only the controller knows whether a topic exists: then it
                    // rejects the request to create it. If that is inconclusive, the topic must be missing for long.
                    missing = [.. (await admin.CreateTopicsAsync(
                        [.. missing.Select(static name => new NewTopic(name))], validateOnly: true, cancellation)
                        .ConfigureAwait(false))
                        .Where(IsDeleted).Select(static topic => topic.Name)];
                }

                _areTopicsMissing = missing.Count > 0;
                return offsets.Where(offset => !missing.Contains(offset.Key.Topic)).ToDictionary();
            }
            catch (KafkaException)
            {
                // The cluster does not answer.
                return offsets;
            }
        }
    }

    /// <param name="creation">What the controller says to the creation of a topic that the metadata lacks.</param>
    private bool IsDeleted(AdminResult creation)
    {
        if (creation.Error == ErrorCode.TopicAlreadyExists || creation.Error.IsRetriable())
        {
            // It exists, or the controller could not look.
            return false;
        }

        int looks = _looks[creation.Name] = _looks.GetValueOrDefault(creation.Name) + 1;
        return creation.Error == ErrorCode.None || looks >= LooksMax;
    }
}
