using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Runs the <see cref="SilenceDetector"/> of a broker in ZooKeeper mode, which has no heartbeats, and sends its reports
/// to the controller. On the first reactor; public members may be called from any thread.
/// </summary>
internal sealed class ZooKeeperSilence
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    private readonly NodeServices _node;
    private readonly ZooKeeperMetadataSource _source;
    private readonly IReactor _reactor;
    private readonly SilenceDetector _detector;
    private readonly ActionItem _changed;
    private readonly ActionTimer _retry;
    private Recipient? _recipient;
    private ControlOrigin _polledAbout = ControlOrigin.None;
    private bool _hasNews;
    private volatile bool _isStopped;

    public ZooKeeperSilence(NodeServices node, ZooKeeperMetadataSource source)
    {
        (_node, _source, _reactor) = (node, source, node.Seams.Network.Reactors[0]);
        // Under the quorum of a migration nobody pings, and nobody is watched.
        MetadataImage Image() => source.Brokers.Controller.IsKRaft ? MetadataImage.Empty : source.Image;
        _detector = new(node.Configuration, Image, Image, node.Peers, node.Seams, node.Events.ClusterChanged);
        _changed = new ActionItem(Send);
        _retry = new ActionTimer(Send);
        Witness.Events = node.RecentEvents;
        Witness.Changed = ReportNow;
    }

    public Witness Witness => _detector.Witness;

    private TimeSpan Timeout => _node.Configuration.Quorum.SilenceTimeout;

    public void Start(ReplicaServices replicas, ClusterView cluster)
    {
        _detector.AddBroker(() => _source.Brokers.OwnEpoch, replicas.Brokers, replicas.Topics, cluster);
        _detector.Start();
    }

    public void Stop()
    {
        _isStopped = true;
        _detector.Stop();
    }

    public void ReportNow() => _reactor.Post(_changed);

    /// <summary>Replies to the report of another witness, or to its <see cref="ControllerPoll"/>.</summary>
    public void Reply(Request request, DescribeClusterRequest report)
    {
        if (report.ControllerEpoch >= 0)
        {
            _source.LocalController.Report(report, request.Mailbox, response => request.Reply(response));
            return;
        }

        List<int> silent = NewReport(controllerEpoch: -1).SilentBrokers.ConvertAll(static broker => broker.BrokerId);
        request.Reply(new DescribeClusterResponse { SilentBrokers = silent });
    }

    private DescribeClusterRequest NewReport(int controllerEpoch)
    {
        BrokerHeartbeatRequest report = new();
        Witness.AddReport(report);
        return new DescribeClusterRequest
        {
            PingBrokerId = _node.Self.Value,
            PingBrokerEpoch = _source.Brokers.OwnEpoch,
            ControllerEpoch = controllerEpoch,
            SilenceVersion = report.SilenceVersion,
            SilentBrokers = report.SilentBrokers.ConvertAll(static silent => new DescribeClusterRequest.SilentBroker
            {
                BrokerId = silent.BrokerId,
                BrokerEpoch = silent.BrokerEpoch,
            }),
        };
    }

    private void Send()
    {
        ControlOrigin controller = _source.Brokers.Controller;
        DescribeClusterRequest report = NewReport(controller.ControllerEpoch);
        if (_isStopped || controller == ControlOrigin.None || report.SilenceVersion == 0)
        {
            return;
        }

        if (controller.IsKRaft)
        {
            Witness.OnAcknowledged(report.SilenceVersion, informed: null);
            return;
        }

        PollIfSilent(controller, report);
        Recipient recipient = RecipientFor(controller);
        _hasNews = recipient.IsRequestInFlight;
        if (recipient.IsRequestInFlight)
        {
            return;
        }

        recipient.IsRequestInFlight = true;
        if (controller.Controller == _node.Self)
        {
            _source.LocalController.Report(report, _reactor, response => OnResponse(recipient, report, response));
        }
        else
        {
            recipient.Channel.Send(new PeerCall<DescribeClusterResponse>(
                report, Timeout * 4, _reactor, result => OnResponse(recipient, report, result.Response)));
        }
    }

    private void OnResponse(Recipient recipient, DescribeClusterRequest report, DescribeClusterResponse? response)
    {
        recipient.IsRequestInFlight = false;
        if (recipient != _recipient || _isStopped)
        {
            return;
        }

        bool isSettled = response is { ErrorCode: 0 }
            && Witness.OnAcknowledged(report.SilenceVersion, response.AcceptsSilence ? response.InformedBrokers : null);
        if (_hasNews)
        {
            Send();
        }
        else if (!isSettled || report.SilentBrokers.Count > 0)
        {
            // A report is repeated, because the controller may not trust this broker yet.
            _reactor.Arm(_retry, isSettled ? Timeout : RetryInterval);
        }
    }

    private Recipient RecipientFor(ControlOrigin controller)
    {
        if (_recipient is { } previous && previous.Controller != controller)
        {
            _node.Peers.Close(previous.Channel);
            _recipient = null;
        }

        return _recipient ??= new Recipient(controller, Open(controller.Controller));
    }

    /// <summary>Once is enough: of two witnesses, the later one finds that the other agrees.</summary>
    private void PollIfSilent(ControlOrigin controller, DescribeClusterRequest report)
    {
        bool isSilent = report.SilentBrokers.Exists(broker => broker.BrokerId == controller.Controller.Value);
        if (isSilent && _polledAbout != controller)
        {
            // A finding must not be acted on much later, as after a pause or an outage of ZooKeeper.
            MonotonicTime deadline = _reactor.Now + (Timeout * 4);
            List<BrokerId> live = [.. _source.Image.Brokers.Keys.Where(id => ClusterView.IsAlive(_source.Image, id))];
            ControllerPoll poll = new(controller.Controller, live.Count);
            foreach (PeerChannel channel in live.Except([_node.Self, controller.Controller]).Select(Open))
            {
                channel.Send(new PeerCall<DescribeClusterResponse>(NewReport(-1), Timeout * 4, _reactor, result =>
                {
                    _node.Peers.Close(channel);
                    if (result.Response is { ErrorCode: 0 } response && poll.Add(response.SilentBrokers))
                    {
                        _source.LocalController.Replace(controller.ControllerEpoch, deadline);
                    }
                }));
            }
        }

        _polledAbout = isSilent ? controller : ControlOrigin.None;
    }

    private PeerChannel Open(BrokerId broker) => _node.Peers.OpenForPings(_node.Self, () =>
        ClusterView.AliveEndpoint(_source.Image, broker, _node.Configuration.InterBrokerListenerName) is { } endpoint
            ? new PeerAddress(broker, endpoint.Host, endpoint.Port)
            : null);

    private sealed class Recipient(ControlOrigin controller, PeerChannel channel)
    {
        public ControlOrigin Controller => controller;

        public PeerChannel Channel => channel;

        public bool IsRequestInFlight { get; set; }
    }
}
