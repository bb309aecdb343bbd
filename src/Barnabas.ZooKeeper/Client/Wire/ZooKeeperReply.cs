namespace Barnabas.ZooKeeper;

/// <summary>A reply whose header has been read. It is valid only while its callback runs.</summary>
/// <param name="Zxid">The last transaction that the server had applied.</param>
/// <param name="SkippedBytes">The size of the packet, if it was too large to be received; otherwise 0.</param>
internal readonly record struct ZooKeeperReply(long Zxid, ZooKeeperError Error, JuteReader Body, int SkippedBytes)
{
    /// <summary>Throws <see cref="InvalidDataException"/> if the body is malformed.</summary>
    public ZooKeeperResult Read(ZooKeeperRequest request, ZooKeeperOptions options)
    {
        ZooKeeperResult result = new(Error, request.Path);
        string chroot = options.Address.Chroot;
        if (SkippedBytes > 0)
        {
            return new ZooKeeperResult(ZooKeeperError.PacketTooLarge, request.Path)
            {
                Reason = $"the reply has {SkippedBytes} bytes, more than the limit of {options.ResponseBytesMax}",
            };
        }

        return !result.IsOk ? result : request.Code switch
        {
            OpCode.GetData => result with { Data = Body.Bytes(), Stat = Body.Stat() },
            OpCode.GetChildren2 =>
                result with { Children = [.. Body.Texts().Order(StringComparer.Ordinal)], Stat = Body.Stat() },
            OpCode.Exists or OpCode.SetData or OpCode.SetAcl => result with { Stat = Body.Stat() },
            OpCode.Create2 => result with { Path = ZnodePath.RemoveChroot(chroot, Body.Text()), Stat = Body.Stat() },
            OpCode.GetAcl => result with { Acl = Body.Acl(), Stat = Body.Stat() },
            OpCode.Multi => ReadMulti(request, chroot),
            _ => result,
        };
    }

    /// <summary>In a failed multi all results are errors: Ok before the failed operation, then its code.</summary>
    private ZooKeeperResult ReadMulti(ZooKeeperRequest request, string chroot)
    {
        List<ZooKeeperResult> results = [];
        foreach (ZnodeOperation operation in request.Operations)
        {
            (OpCode code, bool isEnd, _) = ((OpCode)Body.Int32(), Body.Bool(), Body.Int32());
            ZooKeeperResult result = new(ZooKeeperError.Ok, operation.Path);
            result = code switch
            {
                _ when isEnd => throw new InvalidDataException("a multi with too few results"),
                OpCode.Error => result with { Error = (ZooKeeperError)Body.Int32() },
                OpCode.Create => result with { Path = ZnodePath.RemoveChroot(chroot, Body.Text()) },
                OpCode.SetData => result with { Stat = Body.Stat() },
                OpCode.Delete or OpCode.Check => result,
                _ => throw new InvalidDataException($"a multi with a result of type {code}"),
            };
            if (!result.IsOk)
            {
                return result with { FailedIndex = results.Count };
            }

            results.Add(result);
        }

        return new ZooKeeperResult(ZooKeeperError.Ok, request.Path) { Results = results };
    }
}
