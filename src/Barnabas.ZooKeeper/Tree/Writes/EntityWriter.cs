using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.ZooKeeper;

/// <summary>
/// Changes configurations, quotas, credentials, ACLs or tokens from any broker or tool: reads the entities, has the
/// change decided on what was read, and writes it with its notices on condition of the versions that were read.
/// After a conflict it is read and decided again.
/// </summary>
public sealed partial class EntityWriter
{
    /// <summary>The number of conflicts and lost connections after which a write is given up.</summary>
    public const int AttemptsMax = 20;

    private readonly IZooKeeper _client;
    private readonly PasswordEncoder _passwords;
    private readonly EntityScope _scope;
    private readonly Decision _decide;
    private readonly Action<ErrorCode, string?> _done;
    private int _attempts;

    private EntityWriter(
        IZooKeeper client,
        PasswordEncoder passwords,
        EntityScope scope,
        Decision decide,
        Action<ErrorCode, string?> done)
    {
        _client = client;
        _passwords = passwords;
        _scope = scope;
        _decide = decide;
        _done = done;
    }

    /// <summary>Returns the records of the change, which may be none, and the image that they follow.</summary>
    public delegate (MetadataImage Image, List<IRecordMessage> Records) Decision(ZnodeTree tree);

    /// <param name="done">
    /// Gets the error for the client and its message; NOT_CONTROLLER once a KRaft controller has taken over. Without an
    /// error, the last decision counts.
    /// </param>
    public static void Write(
        IZooKeeper client,
        PasswordEncoder passwords,
        EntityScope scope,
        Decision decide,
        Action<ErrorCode, string?> done)
    {
        EntityWriter writer = new(client, passwords, scope, decide, done);
        writer.Read(writer.Decide);
    }

    /// <summary>What keeps the change from being decided on a znode.</summary>
    private ZnodeProblem? ProblemOf(string path, byte[]? data) =>
        _scope.DeletesAcls && AclZnode.Without(path, data, []) is not null ? null : EntityContent.ProblemOf(path, data);

    private void Read(Action<ZnodeTree> then)
    {
        ZnodeTree tree = new();
        _scope.Read(_client, tree, problem => OnRead(problem, () => then(tree)));
    }

    private void OnRead(ZnodeProblem? problem, Action then)
    {
        if (problem is null)
        {
            then();
        }
        else
        {
            _done(ErrorCode.RequestTimedOut, $"Cannot read from ZooKeeper: {problem}");
        }
    }

    private void Decide(ZnodeTree tree)
    {
        if (ControllerZnode.Decode(tree.Find(ZnodePaths.Controller)?.Data).Value is { IsKRaft: true })
        {
            _done(ErrorCode.NotController, "A KRaft controller has taken over; only it may write to ZooKeeper.");
        }
        else if (_scope.Entities.Select(path => ProblemOf(path, tree.Find(path)?.Data))
            .FirstOrDefault(static problem => problem is not null) is { } malformed)
        {
            _done(ErrorCode.InvalidRequest, $"Cannot be stored in ZooKeeper: {malformed}; {EntityWrites.RepairAdvice}");
        }
        else
        {
            (MetadataImage image, List<IRecordMessage> records) = _decide(tree);
            Write(tree, image, records);
        }
    }

    private void Write(ZnodeTree tree, MetadataImage image, List<IRecordMessage> records)
    {
        Dictionary<string, Znode?> before = EntityChanges.PathsOf(records, image).ToDictionary(
            static path => path, tree.Find, StringComparer.Ordinal);
        TreeWrites writes = new(tree, _passwords);
        EntityScope.AddConditions(writes, tree, before.Keys);
        writes.AddRecords(image, records, controllerEpoch: -1);
        before.Keys.Select(EntityPaths.FormerOf).OfType<string>().ToList().ForEach(writes.Delete);
        // A change of quotas without keys has read nothing.
        before.Keys.Concat(_scope.Confirmed.Where(path => EntityPaths.IsAcl(path) || _scope.Entities.Contains(path)))
            .ToList()
            .ForEach(writes.Announce);
        if (writes.Problems is [var problem, ..])
        {
            _done(ErrorCode.InvalidRequest, $"Cannot be stored in ZooKeeper: {problem}");
            return;
        }

        // It was read before /controller, so a takeover between the two reads fails the check.
        ZnodeOperation[] guards = tree.Find(ZnodePaths.ControllerEpoch) is { } epoch
            ? [ZnodeOperation.Check(epoch.Path, epoch.Version)]
            : [];
        MultiSequence.Run(_client, writes.ToMultis(guards), failure =>
        {
            if (failure?.Error == ZooKeeperError.OutcomeUnknown)
            {
                ZnodeTree found = new();
                TreeReader.ReadNodes(_client, before.Keys, found, unread =>
                    OnRead(unread, () => OnOutcomeRead(before, tree, found, failure)));
            }
            else
            {
                OnWritten(failure);
            }
        });
    }

    /// <summary>A change must not be made twice, because another one may have followed it.</summary>
    private void OnOutcomeRead(
        Dictionary<string, Znode?> before, ZnodeTree planned, ZnodeTree found, ZooKeeperResult failure)
    {
        bool IsAsPlanned(string path) => found.Find(path)?.Data.AsSpan().SequenceEqual(planned.Find(path)?.Data)
            ?? !planned.Contains(path);

        if (before.All(entry => found.Find(entry.Key)?.Mzxid == entry.Value?.Mzxid))
        {
            OnWritten(failure);
        }
        else if (before.Keys.All(IsAsPlanned))
        {
            _done(ErrorCode.None, null);
        }
        else
        {
            _done(ErrorCode.RequestTimedOut, "The connection to ZooKeeper was lost. The change may have been made.");
        }
    }

    private void OnWritten(ZooKeeperResult? failure)
    {
        if (failure is null)
        {
            _done(ErrorCode.None, null);
        }
        else if (++_attempts < AttemptsMax
            && failure.Error is ZooKeeperError.BadVersion or ZooKeeperError.NodeExists or ZooKeeperError.NoNode
                or ZooKeeperError.OutcomeUnknown)
        {
            Read(Decide);
        }
        else
        {
            _done(
                failure.Error == ZooKeeperError.NoAuth ? ErrorCode.UnknownServerError : ErrorCode.RequestTimedOut,
                $"Cannot write to ZooKeeper: {failure}");
        }
    }
}
