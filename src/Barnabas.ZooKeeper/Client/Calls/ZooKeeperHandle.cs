namespace Barnabas.ZooKeeper;

/// <summary>Encodes the calls of one caller, on its thread, and hands them to the client.</summary>
internal sealed class ZooKeeperHandle(ZooKeeperClient client, Caller caller) : IZooKeeper
{
    private readonly ZooKeeperRequests _requests = new(client.Options.Address.Chroot, client.Options.AclOf);

    public void GetData(string path, Action<ZooKeeperResult> done, Action<WatchEvent>? watch = null) =>
        Submit(_requests.Read(OpCode.GetData, path, watch is not null), done, isRepeatable: true, watch);

    public void GetChildren(string path, Action<ZooKeeperResult> done, Action<WatchEvent>? watch = null) =>
        Submit(_requests.Read(OpCode.GetChildren2, path, watch is not null), done, isRepeatable: true, watch);

    public void Exists(string path, Action<ZooKeeperResult> done, Action<WatchEvent>? watch = null) =>
        Submit(_requests.Read(OpCode.Exists, path, watch is not null), done, isRepeatable: true, watch);

    public void Create(string path, byte[]? data, ZnodeMode mode, Action<ZooKeeperResult> done) =>
        Submit(_requests.Write(ZnodeOperation.Create(path, data, mode)), done);

    public void SetData(string path, byte[]? data, int version, Action<ZooKeeperResult> done) =>
        Submit(_requests.Write(ZnodeOperation.SetData(path, data, version)), done);

    public void Delete(string path, int version, Action<ZooKeeperResult> done) =>
        Submit(_requests.Write(ZnodeOperation.Delete(path, version)), done);

    public void Multi(IReadOnlyList<ZnodeOperation> operations, Action<ZooKeeperResult> done) =>
        Submit(_requests.Multi([.. operations]), done);

    public void EnsurePath(string path, Action<ZooKeeperResult> done)
    {
        // A create also fails for an existing znode whose parent is protected, so the last call decides.
        ZooKeeperResult? failure = null;
        foreach (string prefix in ZnodePath.IsValid(path) ? ZnodePath.Prefixes(path) : [])
        {
            Submit(
                _requests.Write(ZnodeOperation.Create(prefix, null)),
                result => failure ??= result.IsOk || result.Error == ZooKeeperError.NodeExists ? null : result,
                isRepeatable: true);
        }

        Exists(path, result => done(result.IsOk ? result : failure ?? result));
    }

    public void Sync(Action<ZooKeeperResult> done) => Submit(ZooKeeperRequests.Sync, done, isRepeatable: true);

    public void GetAcl(string path, Action<ZooKeeperResult> done) =>
        Submit(_requests.GetAcl(path), done, isRepeatable: true);

    public void SetAcl(string path, IReadOnlyList<ZnodeAcl> acl, Action<ZooKeeperResult> done) =>
        Submit(_requests.SetAcl(path, acl), done);

    public void Dispose()
    {
        caller.Leave();
        client.RemoveWatches(caller);
    }

    private void Submit(
        ZooKeeperRequest request,
        Action<ZooKeeperResult> done,
        bool isRepeatable = false,
        Action<WatchEvent>? watch = null) => client.Submit(
            new ZooKeeperCall(request, caller, done)
            {
                Watch = watch,
                IsRepeatable = isRepeatable,
                Result = Refusal(request),
            });

    private ZooKeeperResult? Refusal(ZooKeeperRequest request)
    {
        if (request.InvalidPath is { } path)
        {
            return new(ZooKeeperError.BadArguments, path) { Reason = "ZooKeeper does not allow this path" };
        }

        int limit = client.Options.RequestBytesMax;
        return request.Size <= limit ? null : new(ZooKeeperError.PacketTooLarge, request.Path)
        {
            Reason = $"the request has {request.Size} bytes, more than ZooKeeper's jute.maxbuffer of {limit}",
        };
    }
}
