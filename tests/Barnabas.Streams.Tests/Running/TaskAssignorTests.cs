using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams.Tests;

public sealed class TaskAssignorTests
{
    private const long End = 1_000_000;

    private static readonly Dictionary<string, int> Topics = new()
    {
        ["orders"] = 7,
        ["customers"] = 7,
        ["clicks"] = 4,
    };

    private readonly Dictionary<string, IReadOnlyList<TopicPartition>> _owned = [];
    private readonly Dictionary<string, TaskAssignment> _told = [];
    private readonly Dictionary<string, Dictionary<TaskId, long>> _sums = [];
    private StandbyRules _rules = new(0, 2, 10_000, []);
    private int _generation;

    [Fact]
    public async Task Members_get_whole_tasks_and_as_many_as_the_others()
    {
        await SettleAsync("a", "b", "c");

        Assert.All(_owned.Values, static partitions => Assert.InRange(TasksOf(partitions).Count, 3, 4));
        foreach (IReadOnlyList<TopicPartition> partitions in _owned.Values)
        {
            Assert.Equal(
                partitions.Where(static partition => partition.Topic == "orders")
                    .Select(static partition => partition.Partition).Order(),
                partitions.Where(static partition => partition.Topic == "customers")
                    .Select(static partition => partition.Partition).Order());
        }
    }

    [Fact]
    public async Task A_change_of_members_moves_no_more_tasks_than_necessary()
    {
        _rules = _rules with { AcceptableLag = End };
        await SettleAsync("a", "b");
        Dictionary<string, HashSet<TaskId>> before = Tasks();

        await SettleAsync("a", "b", "c");
        Dictionary<string, HashSet<TaskId>> with = Tasks();
        Assert.Subset(before["a"], with["a"]);
        Assert.Subset(before["b"], with["b"]);

        await SettleAsync("b", "c");
        Assert.Superset(with["b"], Tasks()["b"]);
        Assert.Superset(with["c"], Tasks()["c"]);
    }

    [Fact]
    public async Task No_task_is_assigned_while_another_member_owns_it()
    {
        _rules = _rules with { AcceptableLag = End };
        await SettleAsync("a");

        await AssignAsync("a", "b");

        Assert.Empty(_told["b"].Active);
        Assert.Equal(0, _told["b"].NextRebalanceMs);
        Assert.True(_told["a"].Active.Count < _owned["a"].Count);
    }

    [Fact]
    public async Task A_task_moves_when_its_stores_are_there()
    {
        await SettleAsync("a");

        await AssignAsync("a", "b");
        Assert.Equal(7, _told["a"].Active.Where(static task => task.Subtopology == 0).Distinct().Count());
        Assert.Equal(2, _told["b"].Standbys.Count);
        Assert.InRange(_told["a"].NextRebalanceMs, 1, TaskAssignment.Never - 1);

        // Now they are nearly complete.
        _sums["b"] = _told["b"].Standbys.Keys.ToDictionary(static task => task, static _ => End - 5);
        HashSet<TaskId> warm = [.. _told["b"].Standbys.Keys];

        // Until their owner has released them, they are kept up to date.
        await AssignAsync("a", "b");
        Assert.Empty(_told["b"].Active);
        Assert.Superset(warm, _told["b"].Standbys.Keys.ToHashSet());
        await SettleAsync("a", "b");
        Assert.Superset(warm, Tasks()["b"]);
    }

    [Fact]
    public async Task Standby_replicas_are_on_other_instances_and_in_another_zone_if_possible()
    {
        _rules = _rules with { Replicas = 1, Tags = ["zone"] };
        await SettleAsync("a1", "a2", "b1");

        foreach ((string member, HashSet<TaskId> tasks) in Tasks())
        {
            foreach (TaskId task in tasks.Where(static task => task.Subtopology == 0))
            {
                string replica = Assert.Single(_told, told => told.Value.Standbys.ContainsKey(task)).Key;
                Assert.NotEqual(member[0], replica[0]);
            }
        }
    }

    private static HashSet<TaskId> TasksOf(IEnumerable<TopicPartition> partitions) =>
        [.. partitions.Select(
            static partition => new TaskId(partition.Topic == "clicks" ? 1 : 0, partition.Partition))];

    private Dictionary<string, HashSet<TaskId>> Tasks() =>
        _owned.ToDictionary(static entry => entry.Key, static entry => TasksOf(entry.Value));

    /// <summary>Rebalances as the protocol does: again whenever a member had to give something up.</summary>
    private async Task SettleAsync(params string[] members)
    {
        foreach (string gone in _owned.Keys.Except(members).ToList())
        {
            _owned.Remove(gone);
        }

        bool again = true;
        for (int round = 0; again; round++)
        {
            Assert.True(round < 3, "The members do not come to rest.");
            again = false;
            foreach ((string member, MemberAssignment given) in await AssignAsync(members))
            {
                again |= _owned.GetValueOrDefault(member, []).Except(given.Partitions).Any();
                _owned[member] = given.Partitions;
            }

            _generation++;
        }

        Assert.Equal(18, _owned.Values.SelectMany(static partitions => partitions).Distinct().Count());
    }

    private async Task<IReadOnlyDictionary<string, MemberAssignment>> AssignAsync(params string[] members)
    {
        IReadOnlyDictionary<string, MemberAssignment> given = await AssignorOf(members[0])
            .AssignAsync(Topics, [.. members.Select(Member)], default);
        _told.Clear();
        foreach ((string member, MemberAssignment assignment) in given)
        {
            _told.Add(member, TaskAssignment.Read(assignment.UserData!.Value.Span));
        }

        return given;
    }

    private GroupMember Member(string member)
    {
        IReadOnlyList<TopicPartition> owned = _owned.GetValueOrDefault(member, []);
        return new GroupMember
        {
            MemberId = member,
            Topics = [.. Topics.Keys],
            Owned = owned,
            OwnedGeneration = _generation,
            UserData = AssignorOf(member).DescribeMember(owned, _generation),
        };
    }

    private TaskAssignor AssignorOf(string member) => new(new AssignorSettings
    {
        SubtopologyOf = static topic => topic == "clicks" ? 1 : 0,
        EndOffsetSums = static (tasks, _) => Task.FromResult<IReadOnlyDictionary<TaskId, long>>(
            tasks.Where(static task => task.Subtopology == 0).ToDictionary(static task => task, static _ => End)),
        OffsetSums = () =>
        {
            Dictionary<TaskId, long> sums = new(_sums.GetValueOrDefault(member, []));
            foreach (TaskId task in TasksOf(_owned.GetValueOrDefault(member, [])))
            {
                sums[task] = TaskLag.Running;
            }

            return sums;
        },
        Process = new Guid(member[0], 0, (short)member.Length, new byte[8]),
        Endpoint = new HostInfo(member, 80),
        Tags = new Dictionary<string, string> { ["zone"] = member[..1] },
        Rules = _rules,
    });
}
