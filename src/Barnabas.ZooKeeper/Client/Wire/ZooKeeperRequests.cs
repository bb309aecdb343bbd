namespace Barnabas.ZooKeeper;

/// <summary>Encodes requests.</summary>
internal sealed class ZooKeeperRequests(string chroot, Func<string, IReadOnlyList<ZnodeAcl>> aclOf)
{
    /// <summary>The approximate size of one setWatches request.</summary>
    private const int WatchBytesMax = 128 << 10;

    private const int PasswordBytes = 16;

    public static ZooKeeperRequest Sync { get; } = new(OpCode.Sync, "/", new JuteWriter().Text("/").ToArray());

    public static ZooKeeperRequest CloseSession { get; } = new(OpCode.CloseSession, "/", []);

    /// <summary>The first packet of a connection, which has no header.</summary>
    public static byte[] Connect(long lastZxid, TimeSpan timeout, ZooKeeperSessionKey? session) => new JuteWriter()
        .Int32(0)
        .Int64(lastZxid)
        .Int32((int)Math.Min(timeout.TotalMilliseconds, int.MaxValue))
        .Int64(session?.Id ?? 0)
        .Bytes(session is null ? new byte[PasswordBytes] : Convert.FromHexString(session.Password))
        .Bool(false)
        .ToArray();

    public static ZooKeeperRequest Sasl(byte[] token) => new(OpCode.Sasl, "/", new JuteWriter().Bytes(token).ToArray());

    public ZooKeeperRequest Read(OpCode code, string path, bool watch) => Single(code, path, Begin(path).Bool(watch));

    public ZooKeeperRequest GetAcl(string path) => Single(OpCode.GetAcl, path, Begin(path));

    public ZooKeeperRequest SetAcl(string path, IReadOnlyList<ZnodeAcl> acl) =>
        Single(OpCode.SetAcl, path, Begin(path).Acl(acl).Int32(ZnodeStat.AnyVersion));

    public ZooKeeperRequest Write(ZnodeOperation operation) => new(
        operation.Kind == ZnodeOperationKind.Create ? OpCode.Create2 : (OpCode)operation.Kind,
        operation.Path,
        Append(new JuteWriter(), operation).ToArray())
    {
        InvalidPath = HasValidPath(operation) ? null : operation.Path,
    };

    public ZooKeeperRequest Multi(IReadOnlyList<ZnodeOperation> operations)
    {
        JuteWriter body = new();
        foreach (ZnodeOperation operation in operations)
        {
            Append(body.Int32((int)operation.Kind).Bool(false).Int32(-1), operation);
        }

        body.Int32(-1).Bool(true).Int32(-1);
        return new ZooKeeperRequest(OpCode.Multi, operations is [.., var last] ? last.Path : "/", body.ToArray())
        {
            Operations = operations,
            InvalidPath = operations.FirstOrDefault(static operation => !HasValidPath(operation))?.Path,
        };
    }

    /// <summary>The server fires the watches whose znodes have changed after <paramref name="lastZxid"/>.</summary>
    public IEnumerable<ZooKeeperRequest> SetWatches(long lastZxid, IEnumerable<(WatchKind Kind, string Path)> watches)
    {
        long bytes = 0;
        foreach (IEnumerable<(WatchKind Kind, string Path)> some in watches
            .GroupBy(watch => (bytes += sizeof(int) + chroot.Length + watch.Path.Length) / WatchBytesMax))
        {
            JuteWriter body = new JuteWriter().Int64(lastZxid);
            foreach (WatchKind kind in Enum.GetValues<WatchKind>())
            {
                body.Texts([.. some.Where(watch => watch.Kind == kind).Select(watch => OnServer(watch.Path))]);
            }

            yield return new ZooKeeperRequest(OpCode.SetWatches, "/", body.ToArray());
        }
    }

    private static ZooKeeperRequest Single(OpCode code, string path, JuteWriter body) =>
        new(code, path, body.ToArray()) { InvalidPath = ZnodePath.IsValid(path) ? null : path };

    private static bool HasValidPath(ZnodeOperation operation) => ZnodePath.IsValid(
        operation.Mode is ZnodeMode.PersistentSequential or ZnodeMode.EphemeralSequential
            ? operation.Path + "0"
            : operation.Path);

    private string OnServer(string path) => ZnodePath.AddChroot(chroot, path);

    private JuteWriter Begin(string path) => new JuteWriter().Text(OnServer(path));

    private JuteWriter Append(JuteWriter body, ZnodeOperation operation)
    {
        body.Text(OnServer(operation.Path));
        return operation.Kind switch
        {
            ZnodeOperationKind.Create =>
                body.Bytes(operation.Data).Acl(operation.Acl ?? aclOf(operation.Path)).Int32((int)operation.Mode),
            ZnodeOperationKind.SetData => body.Bytes(operation.Data).Int32(operation.Version),
            _ => body.Int32(operation.Version),
        };
    }
}
