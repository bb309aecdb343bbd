namespace Barnabas.Coordination.Tests;

public sealed class SimpleAssignorTests
{
    [Fact]
    public void Members_that_join_and_leave_leave_the_assignment_balanced()
    {
        for (int partitions = 1; partitions <= 13; partitions++)
        {
            Random random = new(partitions);
            AssignorTopic[] topics =
                [new(TestTopics.Orders, partitions / 2), new(TestTopics.Payments, (partitions + 1) / 2)];
            List<AssignedPartitions> previous = [];
            for (int step = 0; step < 80; step++)
            {
                previous.Add(AssignedPartitions.None);
                while (previous.Count > 1 && random.Next(5) < 2)
                {
                    previous.RemoveAt(random.Next(previous.Count));
                }

                previous = [.. Assign(previous.Select(assignedPartitions => (topics, assignedPartitions)))];
                int sharing = (previous.Count + partitions - 1) / partitions;
                Assert.Equal(Enumerable.Repeat(sharing, partitions), Readers(previous));
                Assert.InRange(previous.Min(assignedPartitions => assignedPartitions.Count),
                    Math.Max(1, previous.Max(assignedPartitions => assignedPartitions.Count) - 1), 13);
                Assert.All(
                    Assign(previous.Select(assignedPartitions => (topics, assignedPartitions))).Zip(previous),
                    static both => Assert.True(both.First.Is(both.Second)));
            }
        }
    }

    [Fact]
    public void A_new_member_takes_only_its_own_part()
    {
        AssignorTopic[] topics = [new(TestTopics.Orders, 12)];
        AssignedPartitions[] two = Assign([(topics, AssignedPartitions.None), (topics, AssignedPartitions.None)]);
        AssignedPartitions[] three = Assign([(topics, AssignedPartitions.None), (topics, two[1]), (topics, two[0])]);
        Assert.Equal(4, three[1].Where(partition => two[1].Contains(partition.Id)).Count);
        Assert.Equal(4, three[2].Where(partition => two[0].Contains(partition.Id)).Count);
    }

    [Fact]
    public void Members_with_different_subscriptions_get_only_their_topics()
    {
        AssignorTopic orders = new(TestTopics.Orders, 1);
        AssignorTopic payments = new(TestTopics.Payments, 4);
        AssignedPartitions[] before = Assign([([orders, payments], AssignedPartitions.None)]);
        AssignedPartitions[] after = Assign(
        [
            ([orders], before[0]), ([orders, payments], AssignedPartitions.None), ([payments], before[0]),
            ([], before[0]),
        ]);
        Assert.Equal([1, 3, 2, 0], after.Select(static partitions => partitions.Count));
        Assert.Equal(TestTopics.Orders, Assert.Single(after[0].ByTopic()).Topic);
        Assert.Equal(TestTopics.Payments, Assert.Single(after[2].ByTopic()).Topic);
        Assert.Equal([1, 1, 1, 1, 2], Readers(after).Order());
    }

    private static IEnumerable<int> Readers(IEnumerable<AssignedPartitions> assignment) =>
        assignment.SelectMany(static partitions => partitions.Items.ToArray()).CountBy(static partition => partition.Id)
            .Select(pair => pair.Value);

    private static AssignedPartitions[] Assign(IEnumerable<(AssignorTopic[] Topics, AssignedPartitions Had)> members) =>
        SimpleAssignor.Assign(
            [.. members.Select(static (member, i) => new AssignorMember($"m{i}", null, member.Topics, member.Had))],
            static topic => Enumerable.Range(0, topic.PartitionCount));
}
