using System.Collections.Immutable;
using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>
/// Keeps a copy of the znodes that concern the controller. It watches them, and a scan reads those that have changed;
/// the first one reads all. No scan may overlap with writes of the controller, which are applied to the same copy.
/// </summary>
/// <param name="changed">Called when there is something to scan.</param>
public sealed class TreeScanner(IZooKeeper client, Action changed)
{
    /// <summary>Stands for data that cannot be read. Absent data would be valid in some znodes.</summary>
    private static readonly ImmutableArray<byte> Malformed = [0];

    private readonly HashSet<string> _watchedTopics = new(StringComparer.Ordinal);
    private readonly HashSet<string> _rereadTopics = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _dirty = new(StringComparer.Ordinal)
    {
        ZnodePaths.BrokerIds,
        ZnodePaths.Topics,
        ZnodePaths.DeleteTopics,
        ZnodePaths.ReassignPartitions,
        ZnodePaths.PreferredReplicaElection,
        ZnodePaths.ProducerIdBlock,
        ZnodePaths.Feature,
    };

    private TreeChanges _changes = new();
    private Action<TreeChanges>? _done;
    private int _pending;

    public ZnodeTree Tree { get; } = new();

    /// <summary>The states of this many partitions of a topic are read even if its znode has fewer.</summary>
    public Func<Uuid, int> KnownPartitions { get; set; } = static _ => 0;

    /// <summary>The next scan reads this topic with all its states.</summary>
    public void Reread(string topic)
    {
        _rereadTopics.Add(topic);
        _dirty.Add(ZnodePaths.Topic(topic));
    }

    /// <summary>Calls back at once if nothing has changed.</summary>
    public void Scan(Action<TreeChanges> done)
    {
        (_changes, _done, _pending) = (new TreeChanges(), done, 1);
        string[] dirty = [.. _dirty];
        _dirty.Clear();
        foreach (string path in dirty)
        {
            _changes.Paths.Add(path);
            Read(path);
        }

        Finish();
    }

    private void OnWatch(WatchEvent change)
    {
        _dirty.Add(ZnodePaths.IsBelow(change.Path, ZnodePaths.BrokerIds) ? ZnodePaths.BrokerIds : change.Path);
        changed();
    }

    private void Read(string path)
    {
        switch (path)
        {
            case ZnodePaths.BrokerIds:
                ReadFolder(path, _ => { }, broker => ReadNode(broker, OnWatch));
                ReadTraces();
                break;
            case ZnodePaths.DeleteTopics:
                ReadFolder(path, _ => { }, Tree.PutIfAbsent);
                break;
            case ZnodePaths.Topics:
                ReadFolder(path, OnTopicGone, topic =>
                {
                    if (!_watchedTopics.Contains(ZnodePaths.NameOf(topic)))
                    {
                        ReadTopic(ZnodePaths.NameOf(topic));
                    }
                });
                break;
            case var _ when ZnodePaths.IsBelow(path, ZnodePaths.Topics):
                ReadTopic(ZnodePaths.NameOf(path));
                break;
            default:
                ReadNode(path, OnWatch, exists => WatchIfAbsent(path, exists));
                break;
        }
    }

    /// <summary>They change only together with the registrations, so they need no watches.</summary>
    private void ReadTraces() => client.GetChildren(ZnodePaths.RegistrationTraces, Await(found =>
    {
        Tree.Remove(ZnodePaths.RegistrationTraces);
        foreach (string name in found.IsOk ? found.Children : [])
        {
            ReadNode(ZnodePaths.Child(ZnodePaths.RegistrationTraces, name), null);
        }
    }));

    private void OnTopicGone(string path)
    {
        _watchedTopics.Remove(ZnodePaths.NameOf(path));
        _changes.Topics.Add(ZnodePaths.NameOf(path));
    }

    private void ReadTopic(string name)
    {
        string path = ZnodePaths.Topic(name);
        Znode? known = Tree.Find(path);
        bool readsAll = _rereadTopics.Remove(name);
        _watchedTopics.Add(name);
        ReadNode(path, OnWatch, exists =>
        {
            byte[]? data = Tree.Find(path)?.Data;
            if (!exists)
            {
                OnTopicGone(path);
                // It may have been created again, and the folder read, before this watch was handled.
                _dirty.Add(ZnodePaths.Topics);
                changed();
            }
            else if (readsAll || known is null || !known.Data.AsSpan().SequenceEqual(data))
            {
                _changes.Topics.Add(name);
                int count = TopicZnode.Decode(path, data).Value is { } topic
                    ? Math.Max(topic.Assignments.Length, KnownPartitions(topic.TopicId))
                    : 0;
                for (int partition = 0; partition < count; partition++)
                {
                    string state = ZnodePaths.PartitionState(name, partition);
                    if (readsAll || !Tree.Contains(state))
                    {
                        ReadWithAncestors(state);
                    }
                }
            }
        });
    }

    /// <summary>A state is created together with those of its parents that are missing.</summary>
    private void ReadWithAncestors(string path) => ReadNode(path, null, exists =>
    {
        string parent = ZnodePaths.ParentOf(path);
        if (!exists && DeletedStates.NeedsRead(Tree, parent))
        {
            ReadWithAncestors(parent);
        }
    });

    private void ReadNode(string path, Action<WatchEvent>? watch, Action<bool>? then = null) => client.GetData(
        path,
        Await(found =>
        {
            if (found.Error is ZooKeeperError.NoAuth or ZooKeeperError.PacketTooLarge)
            {
                _changes.Unreadable.Add(new ZnodeProblem(path, found.Explanation));
                Tree.Put(new Znode(path, [.. Malformed]));
            }
            else if (found.IsOk)
            {
                Tree.Put(Znode.Of(path, found));
            }
            else if (IsAbsent(found))
            {
                Tree.Remove(path);
            }

            then?.Invoke(Tree.Contains(path));
        }),
        watch);

    private void ReadFolder(string path, Action<string> gone, Action<string> present) => client.GetChildren(
        path,
        Await(found =>
        {
            if (found.IsOk)
            {
                Tree.PutIfAbsent(path);
                List<string> children = [.. found.Children.Select(name => ZnodePaths.Child(path, name))];
                foreach (string child in Tree.ChildPaths(path).Except(children).ToList())
                {
                    Tree.Remove(child);
                    gone(child);
                }

                children.ForEach(present);
            }
            else if (path == ZnodePaths.DeleteTopics && IsAbsent(found))
            {
                // Operators remove this folder with the markers of deletions that hang.
                Tree.Remove(path);
                Tree.PutIfAbsent(ZnodePaths.ParentOf(path));
                WatchIfAbsent(path, exists: false);
            }
            else
            {
                _changes.Failure ??= new ZnodeProblem(path, found.Explanation);
            }
        }),
        OnWatch);

    private void WatchIfAbsent(string path, bool exists)
    {
        if (!exists)
        {
            client.Exists(
                path,
                Await(found =>
                {
                    if (found.IsOk || !IsAbsent(found))
                    {
                        OnWatch(new WatchEvent(WatchEventType.Created, path));
                    }
                }),
                OnWatch);
        }
    }

    /// <summary>For a call that has failed: true if there is no such znode; otherwise the scan fails.</summary>
    private bool IsAbsent(ZooKeeperResult failed)
    {
        if (failed.Error != ZooKeeperError.NoNode)
        {
            _changes.Failure ??= new ZnodeProblem(failed.Path, failed.Explanation);
        }

        return failed.Error == ZooKeeperError.NoNode;
    }

    private Action<ZooKeeperResult> Await(Action<ZooKeeperResult> take)
    {
        _pending++;
        return result =>
        {
            if (_changes.Failure is null)
            {
                take(result);
            }

            Finish();
        };
    }

    private void Finish()
    {
        if (--_pending == 0)
        {
            _done!(_changes);
        }
    }
}
