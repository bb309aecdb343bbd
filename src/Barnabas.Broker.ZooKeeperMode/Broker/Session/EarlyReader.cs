using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Reads change notices, and the entities that they name, into <see cref="EarlyReads"/>. On the mailbox of the
/// <see cref="NoticeWatch"/>, which numbers the notices.
/// </summary>
internal sealed class EarlyReader(EarlyReads reads)
{
    /// <summary>Higher than any zxid.</summary>
    private const long FirstRestoredZxid = long.MaxValue / 2;

    private readonly SortedDictionary<string, long> _unread = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, (long Number, long Zxid)> _entities = new(StringComparer.Ordinal);
    private volatile Dictionary<string, long> _named = [];
    private long _lastNumber;
    private long _readNumber;

    /// <summary>Identifies the round that is under way; null if none is.</summary>
    private object? _round;

    /// <summary>The entities that notices have named, with the zxid of the last one. From any thread.</summary>
    public IReadOnlyDictionary<string, long> Named => reads.IsEnforced ? _named : [];

    /// <summary>Zxids may have gone back, so notices get made-up ones that are in order.</summary>
    public bool IsRestored { get; set; }

    public bool HasReadAll => _readNumber >= _lastNumber;

    public void Add(string notice, long number) => _unread[notice] = _lastNumber = number;

    /// <summary>The image has the notices up to this number. Later ones stay in force if they were read.</summary>
    public void Forget(long number)
    {
        _unread.Where(entry => entry.Value <= number).ToList().ForEach(entry => _unread.Remove(entry.Key));
        _entities.Where(entry => entry.Value.Number <= number).ToList().ForEach(entry => _entities.Remove(entry.Key));
        (_readNumber, _round) = (Math.Max(_readNumber, number), null);
        PublishNamed();
        reads.Retain(_entities.Keys);
    }

    /// <summary>Reads what is new. Only after a failure must it be called again.</summary>
    public void Read(IZooKeeper tree)
    {
        if (_round is not null || HasReadAll)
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
            PublishNamed();
            List<string> paths = [.. _entities.Keys.Where(path => _entities[path].Number > _readNumber)];
            reads.Expect(paths);
            long readNumber = reads.NextNumber();
            ZnodeCalls.ForEach(paths, (path, then) => tree.GetData(path, then), entities =>
            {
                if (_round != round)
                {
                    return;
                }

                bool isComplete = !notices.Exists(ZnodeCalls.HasFailed) && !entities.Exists(ZnodeCalls.HasFailed);
                (_round, _readNumber) = (null, isComplete ? number : _readNumber);
                entities.RemoveAll(ZnodeCalls.HasFailed);
                reads.Add(entities.Select(found => new EntityRead(found, readNumber, _named[found.Path])));
                if (isComplete)
                {
                    Read(tree);
                }
            });
        });
    }

    /// <summary>The session has ended, and with it a round.</summary>
    public void OnSessionEnded() => _round = null;

    private void PublishNamed() => _named = _entities.ToDictionary(
        static entry => entry.Key, static entry => entry.Value.Zxid, StringComparer.Ordinal);

    private void OnNotice(ZooKeeperResult found)
    {
        if (!ZnodeCalls.HasFailed(found)
            && _unread.Remove(found.Path, out long number)
            && found.IsOk
            && ChangeNotices.Decode(found.Path, found.Data).TryGet(out string? entity))
        {
            (long Number, long Zxid) known = _entities.GetValueOrDefault(entity);
            long zxid = IsRestored ? FirstRestoredZxid + number : found.Stat.Czxid;
            _entities[entity] = (Math.Max(number, known.Number), Math.Max(zxid, known.Zxid));
        }
    }
}
