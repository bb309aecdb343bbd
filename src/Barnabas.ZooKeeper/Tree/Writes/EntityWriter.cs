using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.ZooKeeper;

/// <summary>
/// Writes the records of a command for configurations, quotas, credentials, ACLs or tokens from any broker: reads the
/// entities, applies the records to them, and writes them with their notices. Starts again after a conflict.
/// </summary>
public sealed class EntityWriter
{
    /// <summary>The number of conflicts and lost connections after which a write is given up.</summary>
    public const int AttemptsMax = 20;

    private readonly IZooKeeper _client;
    private readonly PasswordEncoder _passwords;
    private readonly MetadataImage _image;
    private readonly List<IRecordMessage> _records;
    private readonly Action<ErrorCode, string?> _done;
    private int _attempts;

    private EntityWriter(
        IZooKeeper client,
        PasswordEncoder passwords,
        MetadataImage image,
        IEnumerable<IRecordMessage> records,
        Action<ErrorCode, string?> done)
    {
        _client = client;
        _passwords = passwords;
        _image = image;
        _records = [.. records];
        _done = done;
    }

    /// <param name="image">The image from which the command made the records.</param>
    /// <param name="done">
    /// Gets the error for the client and its message; NOT_CONTROLLER once a KRaft controller has taken over.
    /// </param>
    public static void Write(
        IZooKeeper client,
        PasswordEncoder passwords,
        MetadataImage image,
        IEnumerable<IRecordMessage> records,
        Action<ErrorCode, string?> done) => new EntityWriter(client, passwords, image, records, done).Read();

    private void Read()
    {
        var tree = new ZnodeTree();
        SortedSet<string> entities = EntityChanges.PathsOf(_records, _image);
        IEnumerable<string> folders = entities.Select(static path => ZnodePaths.ParentOf(ChangeNotices.For(path).Path));
        // The epoch first: a takeover between the two reads then fails the check.
        string[] paths = [ZnodePaths.ControllerEpoch, ZnodePaths.Controller, .. entities, .. folders.Distinct()];
        TreeReader.ReadNodes(_client, paths, tree, problem =>
        {
            if (problem is null)
            {
                Write(tree);
            }
            else
            {
                _done(ErrorCode.RequestTimedOut, $"Cannot read from ZooKeeper: {problem}");
            }
        });
    }

    private void Write(ZnodeTree tree)
    {
        if (ControllerZnode.Decode(tree.Find(ZnodePaths.Controller)?.Data).Value is { IsKRaft: true })
        {
            _done(ErrorCode.NotController, "A KRaft controller has taken over; only it may write to ZooKeeper.");
            return;
        }

        var writes = new TreeWrites(tree, _passwords);
        writes.AddRecords(_image, _records, controllerEpoch: -1);
        if (writes.Problems is [var problem, ..])
        {
            _done(ErrorCode.InvalidRequest, $"Cannot be stored in ZooKeeper: {problem}");
            return;
        }

        ZnodeOperation[] guards = tree.Find(ZnodePaths.ControllerEpoch) is { } epoch
            ? [ZnodeOperation.Check(epoch.Path, epoch.Version)]
            : [];
        MultiSequence.Run(_client, writes.ToMultis(guards), OnWritten);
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
            Read();
        }
        else
        {
            _done(
                failure.Error == ZooKeeperError.NoAuth ? ErrorCode.UnknownServerError : ErrorCode.RequestTimedOut,
                $"Cannot write to ZooKeeper: {failure}");
        }
    }
}
