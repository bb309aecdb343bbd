using System.Globalization;
using Barnabas.Client;
using Barnabas.Operations;

namespace Barnabas.Cli;

/// <summary>Adjusts <c>min.insync.replicas</c> before and after the operator adds replicas.</summary>
internal sealed class InSyncMinimums(
    KafkaAdmin admin, ReleaseObjects objects, ReplicationGoal goal, CancellationToken cancellation)
{
    private const string Key = "min.insync.replicas";

    /// <summary>
    /// A topic with fewer replicas than its minimum needs all of them in sync, also new ones, so it would refuse writes
    /// during the copy. This sets its minimum to the one that is in effect now.
    /// </summary>
    public async Task LowerAsync(ClusterStatus status)
    {
        Dictionary<string, string> lowered = new(goal.Lowered);
        List<TopicStatus> topics = [];
        foreach (TopicStatus topic in status.Topics.Where(goal.LacksReplicas))
        {
            if (await ReadAsync(Topic(topic.Name)).ConfigureAwait(false) is { } entry
                && NumberOf(entry) > ReplicationGoal.PresentFactorOf(topic))
            {
                lowered[topic.Name] = entry.Source == ConfigSource.DynamicTopic ? entry.Value! : "";
                topics.Add(topic);
            }
        }

        string note = string.Join(',', lowered.Select(static entry => $"{entry.Key}={entry.Value}"));
        foreach (VolumeClaim claim in goal.Claims.Where(_ => topics.Count > 0))
        {
            await objects.RecordAsync(claim with { Lowered = note }, cancellation).ConfigureAwait(false);
        }

        foreach (TopicStatus topic in topics)
        {
            await WriteAsync(Topic(topic.Name), $"{ReplicationGoal.PresentFactorOf(topic)}").ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Restores what was lowered, and raises the minimums that a smaller cluster has stored in its metadata. Then it
    /// records on the claims that the goal is reached.
    /// </summary>
    public async Task SettleAsync(ClusterStatus status, ReplicationDefaults defaults)
    {
        foreach (string topic in status.Topics.Select(static topic => topic.Name))
        {
            if (goal.Lowered.TryGetValue(topic, out string? former))
            {
                // The same upgrade may have declared another minimum.
                await WriteAsync(Topic(topic), goal.DeclaredSetting(topic, Key) ?? former).ConfigureAwait(false);
            }
            else if (goal.HasGrown && defaults.TopicMinInSync.TryGetValue(topic, out int minimum))
            {
                await RaiseAsync(Topic(topic), minimum).ConfigureAwait(false);
            }
        }

        if (goal.HasGrown)
        {
            await RaiseAsync(new(ConfigResourceType.Broker, ""), defaults.MinInSync).ConfigureAwait(false);
        }

        int factor = ReplicationGoal.FactorFor(goal.Brokers);
        foreach (VolumeClaim claim in goal.Claims)
        {
            await objects.RecordAsync(claim with { Factor = factor, Lowered = "" }, cancellation).ConfigureAwait(false);
        }
    }

    private static ConfigResource Topic(string name) => new(ConfigResourceType.Topic, name);

    private static int? NumberOf(ConfigEntry? entry) =>
        int.TryParse(entry?.Value, CultureInfo.InvariantCulture, out int number) ? number : null;

    private async Task RaiseAsync(ConfigResource resource, int minimum)
    {
        if (NumberOf(await ReadAsync(resource).ConfigureAwait(false)) < minimum)
        {
            await WriteAsync(resource, $"{minimum}").ConfigureAwait(false);
        }
    }

    private async Task<ConfigEntry?> ReadAsync(ConfigResource resource) =>
        (await admin.DescribeConfigsAsync(resource, cancellation).ConfigureAwait(false))
            .FirstOrDefault(static entry => entry.Name == Key);

    /// <param name="value">Empty to inherit the default.</param>
    private async Task WriteAsync(ConfigResource resource, string value)
    {
        ConfigAlteration change =
            value.Length == 0 ? new(Key, ConfigOperation.Delete, null) : new(Key, ConfigOperation.Set, value);
        (await admin.AlterConfigsAsync(resource, [change], false, cancellation).ConfigureAwait(false)).ThrowIfFailed();
    }
}
