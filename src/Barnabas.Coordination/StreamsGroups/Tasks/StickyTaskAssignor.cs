namespace Barnabas.Coordination;

/// <summary>
/// The assignor <c>sticky</c> of streams groups (KIP-1071). The numbers of active tasks of any two members differ by at
/// most one. Within that rule, a task stays where it is or goes to a member that has its state. The active task and
/// its standby tasks are all in different processes. Takes O(n log n) for n tasks and members.
/// </summary>
internal sealed class StickyTaskAssignor
{
    public const string Name = "sticky";

    private readonly List<Placement> _tasks = [];
    private readonly List<Member> _members = [];
    private readonly List<Process> _processes = [];

    // A member's share is _share tasks; _larger members may still get one more.
    private int _share;
    private int _larger;

    private StickyTaskAssignor(IReadOnlyList<SubtopologyTasks> subtopologies, IReadOnlyList<TaskAssignorMember> members)
    {
        var byId = new Dictionary<TaskId, Placement>();
        foreach (SubtopologyTasks subtopology in subtopologies)
        {
            for (int partition = 0; partition < subtopology.Count; partition++)
            {
                _tasks.Add(new Placement(new TaskId(subtopology.Id, partition), subtopology.IsStateful));
                byId.Add(_tasks[^1].Id, _tasks[^1]);
            }
        }

        var processes = new Dictionary<string, Process>(StringComparer.Ordinal);
        foreach (TaskAssignorMember given in members)
        {
            if (!processes.TryGetValue(given.ProcessId, out Process? process))
            {
                process = new Process(_processes.Count);
                processes.Add(given.ProcessId, process);
                _processes.Add(process);
            }

            var member = new Member(_members.Count, process);
            _members.Add(member);
            process.Members.Add(member);
            NoteState(member, given, byId);
        }
    }

    /// <summary>Returns the target assignment of each member, in their order.</summary>
    /// <param name="standbyReplicas">For each stateful task; it gets fewer if there are not enough processes.</param>
    public static AssignedTasks[] Assign(
        IReadOnlyList<SubtopologyTasks> subtopologies, IReadOnlyList<TaskAssignorMember> members, int standbyReplicas)
    {
        if (members.Count == 0)
        {
            return [];
        }

        var assignor = new StickyTaskAssignor(subtopologies, members);
        assignor.AssignActive();
        assignor.AssignStandby(Math.Min(standbyReplicas, assignor._processes.Count - 1));
        return [.. assignor._members.Select(static member => AssignedTasks.Of(member.Tasks))];
    }

    private static void NoteState(Member member, TaskAssignorMember given, Dictionary<TaskId, Placement> tasks)
    {
        var offsets = new Dictionary<TaskId, long>();
        foreach (TaskOffset reported in given.Report?.Offsets ?? [])
        {
            offsets[reported.Id] = reported.Offset;
            if (given.Current.Find(reported.Id) is null && tasks.TryGetValue(reported.Id, out Placement? task))
            {
                task.Copies.Add(new Copy(member, IsMaintained: false, reported.Offset));
            }
        }

        foreach (AssignedTask current in given.Current.Items)
        {
            if (!tasks.TryGetValue(current.Id, out Placement? task))
            {
                continue;
            }

            if (current.Role == TaskRole.Active)
            {
                task.Owner = member;
            }
            else
            {
                task.Copies.Add(new Copy(member, IsMaintained: true, offsets.GetValueOrDefault(current.Id)));
            }
        }
    }

    private void AssignActive()
    {
        SetShares(_tasks.Count);

        // In the order of partitions, so that a member with too many tasks gives up some of each subtopology.
        Placement[] tasks = [.. _tasks.OrderBy(static task => task.Id.Partition)];
        foreach (Placement task in tasks)
        {
            TryKeep(task, task.Owner, TaskRole.Active);
        }

        foreach (Placement task in tasks.Where(static task => task.Processes.Count == 0))
        {
            foreach (Member member in task.BestCopies())
            {
                if (TryKeep(task, member, TaskRole.Active))
                {
                    break;
                }
            }
        }

        Spread(_tasks, TaskRole.Active, copies: 1);
    }

    private void AssignStandby(int replicas)
    {
        if (replicas <= 0)
        {
            return;
        }

        List<Placement> stateful = _tasks.FindAll(static task => task.IsStateful);
        SetShares(_tasks.Count + (stateful.Count * replicas));
        foreach (Placement task in stateful.OrderByDescending(static task => task.Id.Partition))
        {
            foreach (Member? member in task.BestCopies().Prepend(task.Owner))
            {
                if (task.Processes.Count <= replicas)
                {
                    TryKeep(task, member, TaskRole.Standby);
                }
            }
        }

        Spread(stateful, TaskRole.Standby, copies: replicas + 1);
    }

    private void SetShares(int tasks)
    {
        _share = tasks / _members.Count;
        _larger = (tasks % _members.Count) - _members.Count(member => member.Tasks.Count > _share);
    }

    private bool TryKeep(Placement task, Member? member, TaskRole role)
    {
        if (member is null
            || task.Processes.Contains(member.Process)
            || member.Tasks.Count >= _share + (_larger > 0 ? 1 : 0))
        {
            return false;
        }

        _larger -= member.Tasks.Count == _share ? 1 : 0;
        task.Give(member, role);
        return true;
    }

    /// <summary>Gives tasks to the members with the fewest, until each task is in so many processes.</summary>
    private void Spread(List<Placement> tasks, TaskRole role, int copies)
    {
        var byLoad = new PriorityQueue<Process, (int, long, int)>();
        foreach (Process process in _processes)
        {
            process.SortMembers();
            byLoad.Enqueue(process, process.Load);
        }

        var taken = new List<Process>();
        foreach (Placement task in tasks)
        {
            while (task.Processes.Count < copies)
            {
                Process process = byLoad.Dequeue();
                taken.Add(process);
                if (!task.Processes.Contains(process))
                {
                    process.GiveToLeastLoaded(task, role);
                }
            }

            taken.ForEach(process => byLoad.Enqueue(process, process.Load));
            taken.Clear();
        }
    }

    /// <param name="IsMaintained">True for a standby task, false for state that was left on a disk.</param>
    private readonly record struct Copy(Member Member, bool IsMaintained, long Offset);

    private sealed class Placement(TaskId id, bool isStateful)
    {
        public TaskId Id => id;

        public bool IsStateful => isStateful;

        /// <summary>The member on which the task is active now.</summary>
        public Member? Owner { get; set; }

        public List<Copy> Copies { get; } = [];

        /// <summary>The processes that have the task in the new assignment.</summary>
        public List<Process> Processes { get; } = [];

        public IEnumerable<Member> BestCopies() => Copies
            .OrderByDescending(static copy => (copy.IsMaintained, copy.Offset))
            .Select(static copy => copy.Member);

        public void Give(Member member, TaskRole role)
        {
            member.Tasks.Add(new AssignedTask(id, role));
            member.Process.TaskCount++;
            Processes.Add(member.Process);
        }
    }

    private sealed class Member(int number, Process process)
    {
        public Process Process => process;

        public List<AssignedTask> Tasks { get; } = [];

        public (int, int) Load => (Tasks.Count, number);
    }

    private sealed class Process(int number)
    {
        private readonly PriorityQueue<Member, (int, int)> _byLoad = new();

        public List<Member> Members { get; } = [];

        public int TaskCount { get; set; }

        /// <summary>The tasks of its least loaded member, then the average of its members as a fraction.</summary>
        public (int, long, int) Load => (_byLoad.Peek().Tasks.Count, ((long)TaskCount << 32) / Members.Count, number);

        public void SortMembers()
        {
            _byLoad.Clear();
            Members.ForEach(member => _byLoad.Enqueue(member, member.Load));
        }

        public void GiveToLeastLoaded(Placement task, TaskRole role)
        {
            Member member = _byLoad.Dequeue();
            task.Give(member, role);
            _byLoad.Enqueue(member, member.Load);
        }
    }
}
