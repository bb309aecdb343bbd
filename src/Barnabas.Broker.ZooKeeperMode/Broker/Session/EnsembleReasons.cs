using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Reports a ZooKeeper that has gone silent, which the session notices only after most of its timeout. A sync passes
/// through the leader of the ensemble, so a server that is cut off from it counts as silent, too.
/// </summary>
/// <param name="tree">Calls back on <paramref name="mailbox"/>.</param>
internal sealed class EnsembleReasons(IZooKeeper tree, IMailbox mailbox)
{
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(2);

    private readonly LinkProbe _probe =
        new(mailbox, (_, done) => tree.Sync(result => done(result.IsOk ? null : $"{result.Error}")));

    /// <summary>A source for <see cref="NodeReasons"/>. From any thread.</summary>
    public void Report(ReasonQuery query, Action<IEnumerable<NodeReason>> done) => mailbox.Post(new ActionItem(() =>
    {
        if (query.Group is not null)
        {
            done([]);
        }
        else if (query.LinkTimeout > TimeSpan.Zero)
        {
            _probe.Check(query.LinkTimeout, failure => done(ReasonsOf(failure)));
        }
        else
        {
            // The console does not wait; it gets the result with a later refresh.
            _probe.Start(SilenceMax);
            done(ReasonsOf(_probe.Silence > SilenceMax ? LinkProbe.NoResponse(_probe.Silence) : null));
        }
    }));

    private static NodeReason[] ReasonsOf(string? failure) =>
        failure is null ? [] : [new(ReasonCodes.ZooKeeperSilent, $"a request to ZooKeeper has failed: {failure}")];
}
