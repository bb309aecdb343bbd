using Barnabas.Simulation;

namespace Barnabas.Coordination.Tests;

public class StickyTaskAssignorTests
{
    [Fact]
    public void Any_group_is_balanced_has_its_copies_in_different_processes_and_keeps_its_active_tasks()
    {
        var random = new SimulatedRandom(1);
        for (int round = 0; round < 300; round++)
        {
            SubtopologyTasks[] topology =
            [
                .. Enumerable.Range(0, 1 + random.Next(3))
                    .Select(id => new SubtopologyTasks($"{id}", 1 + random.Next(12), random.OneIn(2))),
            ];
            int replicas = random.Next(3);
            List<TaskAssignorMember> members = [];
            for (int step = 0; step < 4; step++)
            {
                members.RemoveAll(_ => random.OneIn(3));
                members.AddRange(Enumerable.Range(0, 1 + random.Next(4)).Select(_ => New($"p{random.Next(5)}")));
                members = Assign(topology, members, replicas);
                AssertValid(topology, members, replicas);
                Assert.Equal(members.Select(Active), Assign(topology, members, replicas).Select(Active));
            }
        }
    }

    [Fact]
    public void A_new_member_takes_only_its_share_and_some_of_each_subtopology()
    {
        SubtopologyTasks[] topology =
            [.. Enumerable.Range(0, 10).Select(id => new SubtopologyTasks($"{id}", 100, true))];
        List<TaskAssignorMember> before = Assign(topology, [.. Enumerable.Range(0, 49).Select(i => New($"p{i}"))], 1);

        List<TaskAssignorMember> after = Assign(topology, [.. before, New("new")], 1);

        AssertValid(topology, after, 1);
        Assert.All(before, (member, i) => Assert.Empty(Active(after[i]).Except(Active(member))));
        Assert.All(before, member => Assert.Equal(10, Active(member).DistinctBy(task => task.Subtopology).Count()));
    }

    [Fact]
    public void The_tasks_of_a_failed_member_go_to_their_standbys()
    {
        SubtopologyTasks[] topology = [new("0", 3, true)];
        List<TaskAssignorMember> before = Assign(topology, [New("a"), New("b"), New("c")], 1);
        TaskId orphan = Assert.Single(Active(before[0]));

        List<TaskAssignorMember> after = Assign(topology, before[1..], 1);

        Assert.Contains(
            orphan, Active(after[before.FindLastIndex(member => member.Current.Find(orphan) is not null) - 1]));
    }

    [Fact]
    public void A_restarted_process_gets_the_tasks_whose_state_it_has_furthest()
    {
        TaskAssignorMember WithState(string process, params long[] offsets) => New(process) with
        {
            Report = new([.. offsets.Select(static (offset, task) => new TaskOffset(new("0", task), offset))], []),
        };

        List<TaskAssignorMember> after = Assign([new("0", 2, true)], [WithState("a", 5, 90), WithState("b", 80, 7)], 0);

        Assert.Equal([1, 0], after.Select(member => Assert.Single(Active(member)).Partition));
    }

    [Fact]
    public void Few_tasks_are_spread_over_processes_rather_than_threads()
    {
        List<TaskAssignorMember> after = Assign([new("0", 2, false)], [New("a"), New("a"), New("b"), New("b")], 0);

        Assert.Equal(["a", "b"], after.Where(member => member.Current.Count > 0).Select(member => member.ProcessId));
    }

    private static TaskAssignorMember New(string process) => new(process, AssignedTasks.None, null);

    private static List<TaskAssignorMember> Assign(
        SubtopologyTasks[] topology, List<TaskAssignorMember> members, int replicas) =>
        [.. StickyTaskAssignor.Assign(topology, members, replicas)
            .Select((tasks, i) => members[i] with { Current = tasks })];

    private static TaskId[] Active(TaskAssignorMember member) =>
        [.. member.Current.Items.Where(static task => task.Role == TaskRole.Active).Select(static task => task.Id)];

    private static void AssertValid(SubtopologyTasks[] topology, List<TaskAssignorMember> members, int replicas)
    {
        int processes = members.DistinctBy(static member => member.ProcessId).Count();
        var copies = members
            .SelectMany(static member => member.Current.Items, static (member, task) => (member.ProcessId, task))
            .ToLookup(static copy => copy.task.Id);
        Assert.Equal(topology.Sum(static tasks => tasks.Count), copies.Count);
        Assert.InRange(
            members.Max(member => Active(member).Length) - members.Min(member => Active(member).Length), 0, 1);
        foreach (var task in copies)
        {
            bool isStateful = topology.Single(tasks => tasks.Id == task.Key.Subtopology).IsStateful;
            Assert.Single(task, static copy => copy.task.Role == TaskRole.Active);
            Assert.Equal(isStateful ? Math.Min(replicas + 1, processes) : 1, task.Count());
            Assert.Distinct(task.Select(static copy => copy.ProcessId));
        }
    }
}
