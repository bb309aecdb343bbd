using System.Globalization;

namespace Barnabas.Streams.Tests;

/// <summary>
/// Random topologies and inputs through Apache Kafka's <c>TopologyTestDriver</c> and through ours: the description,
/// every byte and timestamp of every topic, changelogs and repartition topics included, and the stores must be equal.
/// <c>STREAMS_CASES</c> sets the number of cases and <c>STREAMS_SEED</c> the first one.
/// </summary>
[Trait("Suite", "Interop")]
public sealed class JavaAgreementTests
{
    private const int CasesOfEachRun = 300;
    private const int DifferencesShown = 3;

    /// <summary>What Java says of the few topologies that it runs in classic groups only.</summary>
    private const string NotForStreamsGroups = "\ngroup refused";

    /// <summary>Java's optimizer throws for a few valid topologies. Here they must run.</summary>
    private const string OptimizerFailed = "optimizer failed";

    [JavaFact]
    public void Random_topologies_do_what_they_do_in_Java()
    {
        int cases = FromEnvironment("STREAMS_CASES", CasesOfEachRun);
        int first = FromEnvironment("STREAMS_SEED", 1);
        DirectoryInfo folder = Directory.CreateTempSubdirectory("streams-peer");
        try
        {
            string questions = Path.Combine(folder.FullName, "questions");
            string answers = Path.Combine(folder.FullName, "answers");
            IReadOnlyList<string>[] scripts =
                [.. Enumerable.Range(first, cases).Select(static seed => new ScriptWriter(seed).Write())];
            File.WriteAllLines(questions, scripts.SelectMany((script, index) =>
                script.Prepend($"case {first + index}").Append("end")));
            string errors = ApacheKafka.Run(Path.Combine("Peer", "TopologyPeer.java"), questions, answers);
            Compare(first, scripts, File.ReadAllText(answers).Split("\nend\n"), errors);
        }
        finally
        {
            folder.Delete(true);
        }
    }

    private static void Compare(int first, IReadOnlyList<string>[] scripts, string[] answers, string errors)
    {
        List<string> differences = [];
        int compared = 0;
        int refused = 0;
        for (int i = 0; i < scripts.Length; i++)
        {
            string expected = answers[i][(answers[i].IndexOf('\n') + 1)..].TrimEnd('\n');
            string actual = ScriptRunner.Run(scripts[i]).TrimEnd('\n');
            if (expected.EndsWith(NotForStreamsGroups, StringComparison.Ordinal))
            {
                expected = expected[..^NotForStreamsGroups.Length];
                actual = actual[..actual.IndexOf("\ngroup ", StringComparison.Ordinal)];
            }

            if (ReadsTwice(scripts[i]))
            {
                expected = WithoutCopartition(expected);
                actual = WithoutCopartition(actual);
            }

            refused += expected is "failed" or OptimizerFailed ? 1 : 0;
            compared++;
            if (expected == OptimizerFailed ? actual.EndsWith("failed", StringComparison.Ordinal) : expected != actual)
            {
                differences.Add($"case {first + i}\n{string.Join('\n', scripts[i])}\n{Difference(expected, actual)}");
            }
        }

        string shown = string.Join("\n\n", differences.OrderBy(static text => text.Length).Take(DifferencesShown));
        Assert.True(differences.Count == 0, $"{differences.Count} of {compared} differ.\n{shown}\n{errors}");
        Assert.True(refused < compared / 5, $"{refused} of {compared} scripts were no topologies:\n{errors}");
    }

    /// <summary>
    /// Java forgets what must be copartitioned with the second stream of a topic, and joins wrongly if it is not.
    /// </summary>
    private static bool ReadsTwice(IReadOnlyList<string> script) => script
        .Where(static line => line.StartsWith("stream ", StringComparison.Ordinal))
        .GroupBy(static line => line.Split(' ')[2]).Any(static streams => streams.Count() > 1);

    private static string WithoutCopartition(string text) => string.Join(
        '\n', text.Split('\n').Where(static line => !line.StartsWith("copartitioned ", StringComparison.Ordinal)));

    /// <summary>The first line that differs, with those around it.</summary>
    private static string Difference(string expected, string actual)
    {
        string[] theirs = expected.Split('\n');
        string[] ours = actual.Split('\n');
        int at = 0;
        while (at < theirs.Length && at < ours.Length && theirs[at] == ours[at])
        {
            at++;
        }

        return $"--- Java\n{Around(theirs, at)}\n--- Barnabas\n{Around(ours, at)}";
    }

    private static string Around(string[] lines, int at) => string.Join('\n', lines.Skip(Math.Max(0, at - 6)).Take(14));

    private static int FromEnvironment(string name, int otherwise) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out int value)
            ? value
            : otherwise;
}
