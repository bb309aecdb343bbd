using System.Diagnostics;
using System.Globalization;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.StreamsBench;

/// <summary>One subject works through one case; then another instance without any stores takes over.</summary>
internal static class Measurement
{
    /// <returns>
    /// Records per second of processor time, records per second, peak MiB, records that a store was rebuilt from, the
    /// seconds for that, and the processor time of the restart; 0 for what is unknown. Nothing if the limit was
    /// reached.
    /// </returns>
    public static async Task<string> RunAsync(string broker, string name, string subject, TimeSpan limit)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("streams-bench");
        using CancellationTokenSource patience = new(limit);
        string application = $"bench-{name}-{subject}-{Environment.ProcessId}";
        RunArguments run = new(name, broker, application, folder.FullName, subject.Split('-')[1]);
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = broker });
        try
        {
            long began = Stopwatch.GetTimestamp();
            string done;
            await using (Subject first = new(subject, run))
            {
                await first.UntilRunningAsync(patience.Token);
                long records = await UntilDoneAsync(admin, application, Input.TopicsOfCases[name], patience.Token);
                double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
                done = Text(records / first.ProcessorSeconds, records / seconds, first.PeakMebibytes);
            }

            folder.Delete(true);
            folder.Create();
            await using Subject second = new(subject, run);
            (long restored, long milliseconds) = await second.UntilRunningAsync(patience.Token);
            return $"{done} {Text(restored, milliseconds / 1000.0, second.ProcessorSeconds)}";
        }
        catch (OperationCanceledException)
        {
            return "";
        }
        finally
        {
            folder.Delete(true);
            IReadOnlyList<TopicDescription> topics = await admin.ListTopicsAsync();
            await admin.DeleteTopicsAsync([.. topics.Select(static topic => topic.Name)
                .Where(topic => topic.StartsWith(application + "-", StringComparison.Ordinal))]);
        }
    }

    /// <summary>
    /// Waits until the application has committed the end of everything it reads, its own topics included.
    /// </summary>
    /// <returns>The number of records in the input.</returns>
    private static async Task<long> UntilDoneAsync(
        KafkaAdmin admin, string application, string[] topics, CancellationToken cancellation)
    {
        TopicPartition[] input = [.. topics.SelectMany(static topic =>
            Enumerable.Range(0, Input.Partitions).Select(partition => new TopicPartition(topic, partition)))];
        while (true)
        {
            await Task.Delay(200, cancellation);
            Dictionary<TopicPartition, long> committed =
                (await admin.ListGroupOffsetsAsync(application, cancellation))
                .ToDictionary(static listing => listing.Partition, static listing => listing.Committed.Offset.Value);
            IReadOnlyDictionary<TopicPartition, ListedOffset> ends = await admin.ListOffsetsAsync(
                input.Union(committed.Keys).ToDictionary(static partition => partition, static _ => OffsetSpec.Latest),
                cancellation: cancellation);
            if (ends.All(end => committed.GetValueOrDefault(end.Key) >= end.Value.Offset?.Value))
            {
                return input.Sum(partition => ends[partition].Offset?.Value ?? 0);
            }
        }
    }

    private static string Text(params double[] numbers) => string.Join(
        ' ', numbers.Select(static number => number.ToString("F3", CultureInfo.InvariantCulture)));
}
