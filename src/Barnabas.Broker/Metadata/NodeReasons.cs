using System.Collections.Immutable;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// The parts of this node that can report why they wait or refuse. They are queried on demand, so a reason is never
/// outdated and costs nothing until then. From any thread.
/// </summary>
internal sealed class NodeReasons
{
    /// <summary>For each source, and for a response.</summary>
    public const int ReasonsMax = 1_000;

    /// <summary>For a source whose mailbox is busy or blocked.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private ImmutableArray<Action<ReasonQuery, Action<IEnumerable<NodeReason>>>> _sources = [];

    /// <param name="source">Called from any thread. It must not block.</param>
    public void Add(Func<ReasonQuery, IEnumerable<NodeReason>> source) =>
        AddAsync((query, done) => done(source(query)));

    /// <param name="source">
    /// Called from any thread. It calls back once, from any thread; the reasons are enumerated during that call.
    /// </param>
    public void AddAsync(Action<ReasonQuery, Action<IEnumerable<NodeReason>>> source) =>
        ImmutableInterlocked.Update(ref _sources, sources => sources.Add(source));

    /// <summary>Asks all sources.</summary>
    /// <param name="timers">A mailbox with timers.</param>
    /// <param name="isShown">Called from any thread. Reasons that it rejects do not count towards the limit.</param>
    /// <param name="done">Called once, from any thread, with the reasons and whether they are complete.</param>
    public void Collect(
        ReasonQuery query, IMailbox timers, Func<NodeReason, bool> isShown, Action<List<NodeReason>, bool> done)
    {
        ImmutableArray<Action<ReasonQuery, Action<IEnumerable<NodeReason>>>> sources = _sources;
        Collection collection = new(sources.Length, Timeout + query.LinkTimeout, timers, done);
        for (int i = 0; i < sources.Length; i++)
        {
            int index = i;
            sources[i](query, reasons => collection.Set(index, [.. reasons.Where(isShown).Take(ReasonsMax + 1)]));
        }

        timers.Post(new ActionItem(collection.Update));
    }

    /// <summary>Ends on the mailbox of its timer.</summary>
    private sealed class Collection(
        int sources, TimeSpan timeout, IMailbox timers, Action<List<NodeReason>, bool> done) : TimerItem
    {
        private readonly NodeReason[]?[] _results = new NodeReason[sources][];
        private bool _isDone;

        public void Set(int source, NodeReason[] reasons)
        {
            Volatile.Write(ref _results[source], reasons);
            timers.Post(new ActionItem(Update));
        }

        public void Update()
        {
            if (_isDone)
            {
                return;
            }

            if (Responses().All(static result => result is not null))
            {
                timers.Disarm(this);
                Fire();
            }
            else if (!IsArmed)
            {
                timers.Arm(this, timeout);
            }
        }

        public override void Fire()
        {
            _isDone = true;
            NodeReason[]?[] responses = [.. Responses()];
            // Reasons of single partitions must not crowd out those of the node.
            NodeReason[] all =
            [
                .. responses.SelectMany(static result => result ?? []).OrderBy(static reason => reason.Partition >= 0)
            ];
            done([.. all.Take(ReasonsMax)], all.Length <= ReasonsMax && !responses.Contains(null));
        }

        private IEnumerable<NodeReason[]?> Responses() =>
            Enumerable.Range(0, _results.Length).Select(source => Volatile.Read(ref _results[source]));
    }
}
