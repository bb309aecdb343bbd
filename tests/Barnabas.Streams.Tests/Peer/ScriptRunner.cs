using System.Globalization;
using System.Text;
using Barnabas.Client;
using Barnabas.Protocol;

namespace Barnabas.Streams.Tests;

/// <summary>Builds and runs the topology of a script, and tells what comes out as <c>TopologyPeer.java</c>
/// does.</summary>
internal static class ScriptRunner
{
    /// <param name="change">Changes the surroundings that the script asks for.</param>
    public static string Run(
        IReadOnlyList<string> script, Func<TopologyTestOptions, TopologyTestOptions>? change = null)
    {
        StringBuilder output = new();
        try
        {
            (Topology topology, TopologyTestOptions options) = Build(script);
            output.Append(topology.Describe()).Append('\n');
            using TopologyTestDriver driver = new(topology, change?.Invoke(options) ?? options);
            Feed(driver, script);
            DumpTopics(driver, output, options.DslStoreFormat == DslStoreFormat.Headers);
            DumpStores(driver, output);
            DumpGroupTopology(topology, output);
        }
        catch (Exception failure) when (failure is StreamsException or ArgumentException)
        {
            output.Append("failed\n");
        }

        return output.ToString();
    }

    /// <summary>Builds the topology of a script.</summary>
    public static (Topology Topology, TopologyTestOptions Options) Build(IReadOnlyList<string> script)
    {
        ScriptTopology topology = new();
        TopologyTestOptions options = new() { CacheBytesMax = 0 };
        TopologyOptimizations optimizations = TopologyOptimizations.None;
        foreach (string[] line in script.TakeWhile(static line => line != "run").Select(static line => line.Split(' ')))
        {
            if (line[0] == "cache")
            {
                options = options with { CacheBytesMax = long.Parse(line[1], CultureInfo.InvariantCulture) };
            }
            else if (line[0] == "headers")
            {
                options = options with { DslStoreFormat = DslStoreFormat.Headers };
            }
            else if (line[0] == "optimize")
            {
                optimizations = TopologyOptimizations.All;
            }
            else
            {
                topology.Add(line);
            }
        }

        return (topology.Builder.Build(optimizations), options);
    }

    /// <summary>Does what stands behind the topology.</summary>
    public static void Feed(TopologyTestDriver driver, IReadOnlyList<string> script)
    {
        bool withHeaders = script.Contains("headers");
        foreach (string[] line in script.SkipWhile(static line => line != "run").Skip(1)
            .Select(static line => line.Split(' ')))
        {
            if (line[0] == "advance")
            {
                driver.AdvanceWallClockTime(
                    TimeSpan.FromMilliseconds(int.Parse(line[1], CultureInfo.InvariantCulture)));
            }
            else
            {
                driver.CreateInputTopic<string?, string?>(line[1], Serdes.Utf8!, Serdes.Utf8!).Pipe(
                    Value(line[2]), Value(line[3]), long.Parse(line[4], CultureInfo.InvariantCulture),
                    withHeaders ? [HeaderOf(Value(line[3]))] : null);
            }
        }
    }

    /// <summary>What a store holds; null for one that cannot be asked.</summary>
    public static IEnumerable<string>? RowsOf(StateStore store) => store switch
    {
        IReadOnlyKeyValueStore<string, ValueAndTimestamp<string>> table => Rows(table.All()),
        IReadOnlyKeyValueStore<string, ValueAndTimestamp<long>> table => Rows(table.All()),
        IReadOnlyWindowStore<string, ValueAndTimestamp<string>> windows => Rows(windows.All()),
        IReadOnlyWindowStore<string, ValueAndTimestamp<long>> windows => Rows(windows.All()),
        _ => null,
    };

    private static string? Value(string text) => text == "-" ? null : text;

    /// <summary>A header with the value of its record; null for a deletion.</summary>
    private static RecordHeader HeaderOf(string? value) =>
        new("of", (value is null ? null : Encoding.UTF8.GetBytes(value)).AsMemoryOrNull());

    private static void DumpTopics(TopologyTestDriver driver, StringBuilder output, bool withHeaders)
    {
        foreach (string topic in driver.ProducedTopics.Order(StringComparer.Ordinal))
        {
            output.Append("topic ").Append(topic).Append('\n');
            List<string> lines = [];

            // Buffers log without a timestamp, and a suppression in the order of a hash table.
            bool suppressed = topic.Contains("SUPPRESS") || topic.Contains("-Buffer-");
            while (driver.TryRead(topic, out OutputRecord record))
            {
                string time = suppressed ? "" : " " + record.TimestampMs.ToString(CultureInfo.InvariantCulture)
                    + (withHeaders ? Text(record.Headers) : "");
                lines.Add($"{Text(record.Key?.ToArray())} {Text(record.Value?.ToArray())}{time}");
            }

            if (suppressed)
            {
                lines.Sort(StringComparer.Ordinal);
            }

            lines.ForEach(line => output.Append(line).Append('\n'));
        }
    }

    private static string Text(IReadOnlyList<RecordHeader> headers) =>
        string.Concat(headers.Select(static header => $" {header.Key}={Text(header.Value?.ToArray())}"));

    private static string Text(byte[]? bytes) => bytes is null ? "-"
        : bytes.All(static b => b is > 32 and < 127) ? $"'{Encoding.Latin1.GetString(bytes)}'"
        : Convert.ToHexStringLower(bytes);

    private static void DumpStores(TopologyTestDriver driver, StringBuilder output)
    {
        foreach (StateStore store in driver.Stores.OrderBy(static store => store.Name, StringComparer.Ordinal))
        {
            if (RowsOf(store) is { } rows)
            {
                output.Append("store ").Append(store.Name).Append('\n');
                // The order of windows depends on the kind of store.
                bool hasWindows = store is IReadOnlyWindowStore<string, ValueAndTimestamp<string>>
                    or IReadOnlyWindowStore<string, ValueAndTimestamp<long>>;
                foreach (string row in hasWindows ? rows.Order(StringComparer.Ordinal) : rows)
                {
                    output.Append(row).Append('\n');
                }
            }
        }
    }

    /// <summary>Prints the topology that a member of a streams group sends.</summary>
    private static void DumpGroupTopology(Topology topology, StringBuilder output)
    {
        StreamsOptions options = new() { ApplicationId = "test", BootstrapServers = "none:1" };
        foreach (StreamsGroupHeartbeatRequest.Subtopology one in
            StreamsTopologyMessage.Of(new GroupTopology(topology, options).Subtopologies()).Subtopologies)
        {
            output.Append("group ").Append(one.SubtopologyId)
                .Append(' ').AppendJoin(',', one.SourceTopics)
                .Append(' ').AppendJoin(',', one.RepartitionSinkTopics).Append('\n');
            foreach (StreamsGroupHeartbeatRequest.TopicInfo topic in
                one.RepartitionSourceTopics.Concat(one.StateChangelogTopics))
            {
                output.Append(
                    CultureInfo.InvariantCulture, $"{topic.Name} {topic.Partitions} {topic.ReplicationFactor} ")
                    .AppendJoin(',', topic.TopicConfigs.Select(static entry => $"{entry.Key}={entry.Value}"))
                    .Append('\n');
            }

            foreach (StreamsGroupHeartbeatRequest.CopartitionGroup group in one.CopartitionGroups)
            {
                output.Append("copartitioned ").AppendJoin(',', group.SourceTopics).Append(' ')
                    .AppendJoin(',', group.RepartitionSourceTopics).Append('\n');
            }
        }
    }

    private static IEnumerable<string> Rows<TKey, TValue>(
        IEnumerable<KeyValuePair<TKey, ValueAndTimestamp<TValue>>> rows) =>
        rows.Select(static row =>
            $"{row.Key} {row.Value.Value} {row.Value.TimestampMs}{Text(row.Value.Headers)}");
}
