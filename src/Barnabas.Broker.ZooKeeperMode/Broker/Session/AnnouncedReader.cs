using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Reads overdue change notices, and the entities that they name for <see cref="AnnouncedAccess"/>. On the mailbox of
/// the <see cref="NoticeWatch"/>, which numbers the notices.
/// </summary>
internal sealed class AnnouncedReader(AnnouncedAccess access)
{
    private readonly SortedDictionary<string, long> _unread = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, long> _entities = new(StringComparer.Ordinal);
    private volatile string[] _named = [];
    private long _lastNumber;
    private long _readNumber;

    /// <summary>Identifies the round that is under way; null if none is.</summary>
    private object? _round;

    /// <summary>All entities that the notices of a checked session have named. From any thread.</summary>
    public IEnumerable<string> Named => _named;

    public void Add(string notice, long number) => _unread[notice] = _lastNumber = number;

    /// <summary>The image has the notices up to this number. Later ones stay in force if they were read.</summary>
    public void Forget(long number)
    {
        foreach (SortedDictionary<string, long> paths in new[] { _unread, _entities })
        {
            paths.Where(entry => entry.Value <= number).ToList().ForEach(entry => paths.Remove(entry.Key));
        }

        (_readNumber, _named) = (Math.Max(_readNumber, number), [.. _named.Where(_entities.ContainsKey)]);
        access.Retain(_entities.Keys);
        _round = null;
    }

    /// <summary>Reads what is new. After a failure the next call tries again.</summary>
    /// <param name="isChecked">See <see cref="AnnouncedAccess.Add"/>.</param>
    public void Read(IZooKeeper tree, bool isChecked)
    {
        if (_round is not null || _readNumber >= _lastNumber)
        {
            return;
        }

        (object round, long number) = (_round = new(), _lastNumber);
        ZnodeCalls.ForEach([.. _unread.Keys], (path, then) => tree.GetData(path, then), notices =>
        {
            if (_round != round)
            {
                return;
            }

            notices.ForEach(OnNotice);
            _named = isChecked ? [.. _entities.Keys] : _named;
            List<string> paths =
                [.. _entities.Keys.Where(path => _entities[path] > _readNumber && AnnouncedAccess.Concerns(path))];
            long read = access.NextRead();
            ZnodeCalls.ForEach(paths, (path, then) => tree.GetData(path, then), entities =>
            {
                if (_round == round)
                {
                    bool isComplete = !notices.Exists(ZnodeCalls.HasFailed) && !entities.Exists(ZnodeCalls.HasFailed);
                    (_round, _readNumber) = (null, isComplete ? number : _readNumber);
                    access.Add(entities.Where(static found => !ZnodeCalls.HasFailed(found)), read, isChecked);
                }
            });
        });
    }

    /// <summary>The session has ended, and with it a round.</summary>
    public void OnSessionEnded() => _round = null;

    private void OnNotice(ZooKeeperResult found)
    {
        if (!ZnodeCalls.HasFailed(found)
            && _unread.Remove(found.Path, out long number)
            && found.IsOk
            && ChangeNotices.Decode(found.Path, found.Data).TryGet(out string? entity))
        {
            _entities[entity] = Math.Max(number, _entities.GetValueOrDefault(entity));
        }
    }
}
