namespace Barnabas.Streams.Tests;

/// <summary>Stores that are rebuilt from their changelogs hold what the first ones held.</summary>
public sealed class RestoringTests
{
    private const int Cases = 300;

    [Fact]
    public void Stores_are_rebuilt_from_their_changelogs()
    {
        int rows = 0;
        for (int seed = 1; seed <= Cases; seed++)
        {
            IReadOnlyList<string> script = new ScriptWriter(seed).Write();
            try
            {
                rows += Compare(script);
            }
            catch (TopologyException)
            {
                // Some scripts are no topologies; the comparison with Java counts them.
            }
        }

        Assert.True(rows > Cases, $"{rows} rows were compared.");
    }

    private static int Compare(IReadOnlyList<string> script)
    {
        (Topology topology, TopologyTestOptions options) = ScriptRunner.Build(script);
        using TopologyTestDriver first = new(topology, options);
        using TopologyTestDriver second = new(topology, options);
        ScriptRunner.Feed(first, script);
        int rows = 0;
        foreach (StateStore store in first.Stores.Where(static store => store.IsLogged))
        {
            StateStore rebuilt = second.Stores.Single(other => other.Name == store.Name);
            while (first.TryRead(store.ChangelogTopic, out OutputRecord record))
            {
                rebuilt.Restore(
                    record.Key!.Value.ToArray(), record.Value?.ToArray(), record.TimestampMs, record.Headers);
            }

            string[] expected = [.. ScriptRunner.RowsOf(store) ?? []];
            Assert.Equal(expected, ScriptRunner.RowsOf(rebuilt) ?? []);
            rows += expected.Length;
        }

        return rows;
    }
}
