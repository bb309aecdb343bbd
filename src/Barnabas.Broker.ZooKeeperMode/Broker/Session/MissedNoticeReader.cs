using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Reads all entities after notices that cannot be followed, so that <see cref="EarlyReads"/> can enforce their
/// <see cref="Revocations"/> by the rules of <see cref="TreeEntities"/>. On the mailbox of the
/// <see cref="NoticeWatch"/>.
/// </summary>
internal sealed class MissedNoticeReader(EarlyReads reads)
{
    private readonly MissedNotices _missed = new();
    private readonly SortedSet<string> _doubtful = new(StringComparer.Ordinal);
    private long _lastNumber;
    private long _readNumber;

    /// <summary>Identifies the round that is under way; null if none is.</summary>
    private object? _round;

    public void Add(string folder, NewNotices found, long number)
    {
        if (found.HasLost)
        {
            _missed.AddLost(folder);
        }

        _doubtful.UnionWith(found.Doubtful.Select(name => ZnodePaths.Child(folder, name)));
        _lastNumber = found.HasLost || found.Doubtful.Count > 0 ? number : _lastNumber;
    }

    /// <summary>The metadata mailbox has dealt with the notices up to this number.</summary>
    public void Forget(long number)
    {
        if (_lastNumber > 0 && _lastNumber <= number)
        {
            (_lastNumber, _round) = (0, null);
            _missed.Clear();
            _doubtful.Clear();
            reads.ForgetMissed();
        }
    }

    /// <summary>After a failure the next call tries again.</summary>
    public void Read(IZooKeeper tree)
    {
        if (_round is not null || _readNumber >= _lastNumber)
        {
            return;
        }

        (object round, long number, long readNumber) = (_round = new(), _lastNumber, reads.NextNumber());
        List<string> paths = [ZnodePaths.RetentionPaused, .. _doubtful];
        ZnodeCalls.ForEach(paths, (path, then) => tree.GetData(path, then), results =>
            TreeReader.Read(tree, TreeParts.Entities, (entities, problem) =>
            {
                if (_round != round)
                {
                    return;
                }

                _round = null;
                if (problem is null && !results.Exists(ZnodeCalls.HasFailed))
                {
                    _readNumber = number;
                    results[1..].ForEach(OnDoubtful);
                    // An export lacks all later grants.
                    bool isPaused = results[0].IsOk;
                    reads.AddMissed(
                        entities, path => _missed.Names(path) || (!isPaused && _missed.IsLostFor(path)), readNumber);
                    if (_lastNumber == number)
                    {
                        // A later read may find an older tree.
                        _missed.Clear();
                    }
                }
            }));
    }

    /// <summary>The session has ended, and with it a round.</summary>
    public void OnSessionEnded() => _round = null;

    private void OnDoubtful(ZooKeeperResult notice)
    {
        _doubtful.Remove(notice.Path);
        if (!notice.IsOk)
        {
            _missed.AddLost(ZnodePaths.ParentOf(notice.Path));
        }
        else if (ChangeNotices.Decode(notice.Path, notice.Data).TryGet(out string? entity))
        {
            _missed.AddDoubtful(entity);
        }
    }
}
