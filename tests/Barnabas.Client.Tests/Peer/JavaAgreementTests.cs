using System.Globalization;
using System.Text;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>What must be the same in every client of Kafka, compared with Kafka's own classes.</summary>
[Trait("Suite", "Interop")]
public sealed class JavaAgreementTests
{
    [PeerFact(NeedsKafka = true)]
    public void Hashes_and_assignments_are_those_of_Java()
    {
        List<string> questions = [];
        List<string> answers = [];
        Random random = new(20_261_120);
        for (int length = 0; length < 70; length++)
        {
            byte[] key = new byte[length];
            random.NextBytes(key);
            questions.Add($"murmur2 {Convert.ToHexStringLower(key)}");
            answers.Add(Murmur2.Hash(key).ToString(CultureInfo.InvariantCulture));
        }

        for (int round = 0; round < 600; round++)
        {
            // Racks matter only to some of the groups.
            int racks = round % 3 == 0 ? 0 : random.Next(1, 5);
            (Dictionary<string, string[]> topics, List<GroupMember> members) = Draw(random, sameTopics: false, racks);
            Ask(new RangeAssignor(), topics, members);
            Ask(new RoundRobinAssignor(), topics, members);
            // Of the sticky assignors only fresh assignments of equal members are promised to be Kafka's own.
            (topics, members) = Draw(random, sameTopics: true, racks);
            Ask(new StickyAssignor(), topics, members);
            Ask(new CooperativeStickyAssignor(), topics, members);
        }

        string output = SharedFolder.RunJava("JavaAnswers.java", string.Join('\n', questions) + "\n");
        string[] expected = output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(questions.Count, expected.Length);
        for (int i = 0; i < questions.Count; i++)
        {
            Assert.Equal($"{questions[i]} -> {expected[i].Trim()}", $"{questions[i]} -> {answers[i]}");
        }

        void Ask(IPartitionAssignor assignor, Dictionary<string, string[]> topics, List<GroupMember> members)
        {
            questions.Add(Question(assignor, topics, members));
            answers.Add(Answer(assignor, topics, members));
        }
    }

    /// <summary>Topics with the racks of each partition, such as <c>r1+r2</c>, and members.</summary>
    private static (Dictionary<string, string[]> Topics, List<GroupMember> Members) Draw(
        Random random, bool sameTopics, int racks)
    {
        Dictionary<string, string[]> topics = [];
        int topicCount = random.Next(1, 5);
        for (int i = 0; i < topicCount; i++)
        {
            topics[$"topic{i}"] =
            [
                .. Enumerable.Range(0, random.Next(1, 9)).Select(_ => string.Join('+', Enumerable
                    .Range(0, racks).Where(_ => random.Next(2) == 0).Select(static rack => $"r{rack}"))),
            ];
        }

        List<GroupMember> members = [];
        int count = random.Next(1, 7);
        for (int i = 0; i < count; i++)
        {
            List<string> wanted = [.. topics.Keys.Where(_ => sameTopics || random.Next(3) > 0)];
            members.Add(new GroupMember
            {
                MemberId = $"m{random.Next(1000, 9999)}-{i}",
                Rack = racks > 0 && random.Next(4) > 0 ? $"r{random.Next(racks)}" : null,
                Topics = wanted.Count > 0 ? wanted : ["topic0"],
            });
        }

        return (topics, members);
    }

    private static string Question(
        IPartitionAssignor assignor, Dictionary<string, string[]> topics, List<GroupMember> members) =>
        $"{assignor.Name} {string.Join(',', topics.Select(pair => $"{pair.Key}:{string.Join(':', pair.Value)}"))}|"
        + string.Join(
            ';', members.Select(member => $"{member.MemberId}@{member.Rack}={string.Join(',', member.Topics)}"));

    private static string Answer(
        IPartitionAssignor assignor, Dictionary<string, string[]> topics, List<GroupMember> members)
    {
        Dictionary<string, int> counts = topics.ToDictionary(static pair => pair.Key, static pair => pair.Value.Length);
        ReplicaRacks racks = new(topics
            .SelectMany(static topic => topic.Value.Select((text, index) => (topic.Key, index, text)))
            .ToDictionary(
                static entry => new TopicPartition(entry.Key, entry.index),
                static entry => (IReadOnlySet<string>)entry.text
                    .Split('+', StringSplitOptions.RemoveEmptyEntries).ToHashSet()));
        IReadOnlyDictionary<string, IReadOnlyList<TopicPartition>> assignment = assignor is IRackAwareAssignor rackAware
            ? rackAware.Assign(counts, members, racks)
            : assignor.Assign(counts, members);
        StringBuilder text = new();
        foreach ((string member, IReadOnlyList<TopicPartition> partitions) in
            assignment.OrderBy(static pair => pair.Key, StringComparer.Ordinal))
        {
            // In Java the order of a member's topics is that of a hash map; which partitions they are is what matters.
            IEnumerable<string> names = partitions.Select(static partition =>
                partition.ToString()).Order(StringComparer.Ordinal);
            text.Append(member).Append('=').AppendJoin(',', names).Append(';');
        }

        return text.ToString();
    }
}
