using Barnabas.ZooKeeper;

namespace Barnabas.Tests;

/// <summary>The requests that go through the leader of the simulated ensemble.</summary>
internal static class EnsembleWrites
{
    /// <summary>Executes a request and writes the body of its reply. Null if the connection is to be closed.</summary>
    public static ZooKeeperError? Run(
        EnsembleStore store, long session, OpCode code, JuteReader request, JuteWriter body)
    {
        switch (code)
        {
            case OpCode.Sync:
                body.Text(request.Text());
                return ZooKeeperError.Ok;
            case OpCode.CloseSession:
                store.Expire(session);
                return ZooKeeperError.Ok;
            case OpCode.SetAcl:
                ZooKeeperResult result = store.SetAcl(session, request.Text(), request.Acl());
                EnsembleReads.WriteStat(body, result.Stat);
                return result.Error;
            case OpCode.Create2 or OpCode.Delete or OpCode.SetData or OpCode.Multi:
                return Write(store, session, code, request, body);
            default:
                return ZooKeeperError.Unimplemented;
        }
    }

    private static ZooKeeperError? Write(
        EnsembleStore store, long session, OpCode code, JuteReader request, JuteWriter body)
    {
        List<ZnodeOperation> operations = [];
        List<IReadOnlyList<ZnodeAcl>> acls = [];
        if (code != OpCode.Multi)
        {
            operations.Add(ReadOperation(code, request, acls));
        }

        while (code == OpCode.Multi && (request.Int32(), request.Bool(), request.Int32()) is (int type, false, _))
        {
            operations.Add(ReadOperation((OpCode)type, request, acls));
        }

        if (store.LoseRequest?.Invoke(operations) == true)
        {
            return null;
        }

        List<ZooKeeperResult> results = store.Write(session, operations, acls);
        if (store.LoseReply?.Invoke(operations) == true)
        {
            return null;
        }

        if (code == OpCode.Multi)
        {
            WriteMulti(operations, results, body);
            return ZooKeeperError.Ok;
        }

        if (code != OpCode.Delete)
        {
            EnsembleReads.WriteStat(code == OpCode.Create2 ? body.Text(results[0].Path) : body, results[0].Stat);
        }

        return results[0].Error;
    }

    private static ZnodeOperation ReadOperation(OpCode code, JuteReader request, List<IReadOnlyList<ZnodeAcl>> acls)
    {
        string path = request.Text();
        byte[]? data = code is OpCode.Delete or OpCode.Check ? null : request.Bytes();
        bool isCreate = code is OpCode.Create or OpCode.Create2;
        acls.Add(isCreate ? request.Acl() : []);
        return isCreate
            ? ZnodeOperation.Create(path, data, (ZnodeMode)request.Int32())
            : new ZnodeOperation((ZnodeOperationKind)code, path, data, request.Int32(), default);
    }

    private static void WriteMulti(List<ZnodeOperation> operations, List<ZooKeeperResult> results, JuteWriter body)
    {
        bool hasFailed = results is [.., { IsOk: false }];
        for (int i = 0; i < operations.Count; i++)
        {
            int error = (int)(i < results.Count ? results[i].Error : ZooKeeperError.RuntimeInconsistency);
            body.Int32(hasFailed ? -1 : (int)operations[i].Kind).Bool(false).Int32(error);
            if (hasFailed)
            {
                body.Int32(error);
            }
            else if (operations[i].Kind == ZnodeOperationKind.Create)
            {
                body.Text(results[i].Path);
            }
            else if (operations[i].Kind == ZnodeOperationKind.SetData)
            {
                EnsembleReads.WriteStat(body, results[i].Stat);
            }
        }

        body.Int32(-1).Bool(true).Int32(-1);
    }
}
