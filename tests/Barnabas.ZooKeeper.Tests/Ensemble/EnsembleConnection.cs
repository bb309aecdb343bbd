using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Tests;

/// <summary>
/// A client's connection to a simulated server. Writes go to the leader at once. Replies leave in order, each when the
/// server has applied the transaction that it waits for.
/// </summary>
internal sealed class EnsembleConnection(EnsembleServer server, IConnection transport) : IConnectionHandler
{
    private const int RequestBytesMax = 0xfffff;

    private readonly PacketStream _packets = new(transport);
    private readonly Queue<(long Zxid, Action Reply)> _replies = new();
    private readonly EnsembleReads _reads = new();
    private long _session;
    private bool _isClosed;

    private EnsembleStore Store => server.Store;

    public void OnReadable() => server.Locked(() =>
    {
        _packets.Receive();
        while (!_isClosed && _packets.TryTake(RequestBytesMax, out ReadOnlyMemory<byte> packet, out int length))
        {
            if (length > RequestBytesMax)
            {
                Close();
            }
            else if (_session == 0)
            {
                Connect(new JuteReader(packet));
            }
            else
            {
                Take(new JuteReader(packet.ToArray()));
            }

            SendReplies();
        }

        Flush();
    });

    public void OnWritable() => Flush();

    public void OnClosed() => server.Locked(Close);

    public void Flush() => _packets.Flush();

    public void Close()
    {
        _isClosed = true;
        server.Forget(this);
        Flush();
        transport.Close();
    }

    public void OnApplied(EnsembleCommit commit)
    {
        foreach (WatchEvent change in commit.Changes.Where(_reads.Fires).Where(_ => !Store.DropsEvents))
        {
            Notify(change);
        }

        SendReplies();
        if (commit.EndsSession && commit.Session == _session)
        {
            Close();
        }
    }

    private void Connect(JuteReader request)
    {
        (_, long lastZxid, int timeout, long id) = (request.Int32(), request.Int64(), request.Int32(), request.Int64());
        if (lastZxid > server.Applied.Zxid)
        {
            Close();
            return;
        }

        if (!server.ReachesLeader)
        {
            return;
        }

        timeout = Math.Clamp(timeout, 400, 60_000);
        _session = Store.Open(id, request.Bytes()!, TimeSpan.FromMilliseconds(timeout), this);
        _replies.Enqueue((id == 0 ? Store.Last.Zxid : 0, Reply));

        void Reply()
        {
            _packets.Write([], new JuteWriter().Int32(0).Int32(_session == 0 ? 0 : timeout).Int64(_session)
                .Bytes(EnsembleStore.PasswordOf(_session)).Bool(false).Written);
            if (_session == 0)
            {
                Close();
            }
        }
    }

    private void Take(JuteReader request)
    {
        (int xid, OpCode code) = (request.Int32(), (OpCode)request.Int32());
        JuteWriter body = new();
        if (server.ReachesLeader)
        {
            Store.Touch(_session);
        }

        if (EnsembleReads.Handles(code))
        {
            _replies.Enqueue((0, () => Reply(xid, _reads.Answer(code, request, server.Applied, body, Notify), body)));
            return;
        }

        if (!server.ReachesLeader)
        {
            _replies.Enqueue((long.MaxValue, Close));
            return;
        }

        ZooKeeperError error = Store.Check(_session, this);
        ZooKeeperError? outcome =
            error == ZooKeeperError.Ok ? EnsembleWrites.Run(Store, _session, code, request, body) : error;
        if (outcome is { } result)
        {
            _replies.Enqueue((Store.Last.Zxid, () => Reply(xid, result, body)));
        }
        else
        {
            Close();
        }
    }

    private void SendReplies()
    {
        while (!_isClosed && _replies.TryPeek(out (long Zxid, Action Reply) first) && first.Zxid <= server.Applied.Zxid)
        {
            _replies.Dequeue().Reply();
        }
    }

    private void Reply(int xid, ZooKeeperError error, JuteWriter body) => _packets.Write(
        new JuteWriter().Int32(xid).Int64(server.Applied.Zxid).Int32((int)error).Written,
        error == ZooKeeperError.Ok ? body.Written : []);

    private void Notify(WatchEvent change) => _packets.Write(
        new JuteWriter().Int32(-1).Int64(-1).Int32(0).Written,
        new JuteWriter().Int32((int)change.Type).Int32(3).Text(change.Path).Written);
}
