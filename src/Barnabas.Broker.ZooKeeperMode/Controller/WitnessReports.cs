using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Decides from the reports of <see cref="Witnesses"/> which brokers are silent (I-57), and tells the witnesses which
/// have learned the consequences (I-58). For one controller epoch; only from the controller's mailbox.
/// </summary>
/// <param name="changed">Called when <see cref="TermMemory.Silent"/> has changed.</param>
internal sealed class WitnessReports(
    ControllerContext context, TermMemory memory, BrokerChannels channels, Action changed)
{
    /// <summary>It has all that earlier controllers have decided.</summary>
    private const long FirstUpdate = 1;

    private readonly Dictionary<BrokerId, Standing> _brokers = [];

    /// <summary>Null if the report is for another controller, or its sender is not known yet.</summary>
    public DescribeClusterResponse? Store(DescribeClusterRequest report)
    {
        BrokerId id = new(report.PingBrokerId);
        if (report.ControllerEpoch != memory.ControllerEpoch
            || memory.Written?.Image is not { } image
            || image.Brokers.GetValueOrDefault(id)?.Epoch != report.PingBrokerEpoch)
        {
            return null;
        }

        Standing sender = StandingOf(id);
        if (sender.Epoch != report.PingBrokerEpoch || sender.Version <= report.SilenceVersion)
        {
            (sender.Epoch, sender.Version) = (report.PingBrokerEpoch, report.SilenceVersion);
            sender.Reported =
            [
                .. report.SilentBrokers
                    .Take(image.Brokers.Count)
                    .Select(static silent => (new BrokerId(silent.BrokerId), silent.BrokerEpoch)),
            ];
            Evaluate(image, sender.Reported);
        }

        IEnumerable<BrokerId> informed = image.Brokers.Keys.Where(broker =>
            StandingOf(broker).RequiredUpdate is { } update && channels.HasApplied(broker, update));
        return new() { AcceptsSilence = true, InformedBrokers = [.. informed.Select(static broker => broker.Value)] };
    }

    /// <summary>A round has ended, and the channels have its result.</summary>
    public void OnPublished(MetadataImage image)
    {
        // The witnesses of a silent broker may be gone.
        Evaluate(image, []);
        foreach (BrokerRegistration broker in image.Brokers.Values)
        {
            if (!memory.Silent.Contains((broker.Id, broker.Epoch)))
            {
                StandingOf(broker.Id).RequiredUpdate ??= channels.UpdateCount;
            }
        }
    }

    private void Evaluate(MetadataImage image, List<(BrokerId Id, long Epoch)> reported)
    {
        MonotonicTime now = context.Mailbox.Now;
        foreach ((BrokerId Id, long Epoch) broker in memory.Silent.Union(reported).Order().ToList())
        {
            bool isSilent = image.Brokers.GetValueOrDefault(broker.Id)?.Epoch == broker.Epoch
                && Witnesses.Of(image, broker.Id).Count(witness => Reports(witness, broker, now)) >= Witnesses.Required;
            if (isSilent && memory.Silent.Add(broker))
            {
                StandingOf(broker.Id).RequiredUpdate = null;
                changed();
            }
            else if (!isSilent && memory.Silent.Remove(broker))
            {
                StandingOf(broker.Id).TrustedFrom = now + Witnesses.DistrustTime;
                changed();
            }
        }
    }

    private bool Reports(BrokerRegistration witness, (BrokerId, long) broker, MonotonicTime now) =>
        StandingOf(witness.Id) is var standing
        && standing.Epoch == witness.Epoch
        && now >= standing.TrustedFrom
        && !memory.Silent.Contains((witness.Id, witness.Epoch))
        && standing.Reported.Contains(broker);

    private Standing StandingOf(BrokerId id) =>
        _brokers.TryGetValue(id, out Standing? known) ? known : _brokers[id] = new Standing();

    private sealed class Standing
    {
        /// <summary>The epoch with which the broker has sent its last report.</summary>
        public long Epoch { get; set; } = -1;

        public int Version { get; set; }

        public List<(BrokerId Id, long Epoch)> Reported { get; set; } = [];

        /// <summary>Its own reports do not count before this time.</summary>
        public MonotonicTime TrustedFrom { get; set; }

        /// <summary>The update with all that its silence has caused; null while a round may still add to it.</summary>
        public long? RequiredUpdate { get; set; } = FirstUpdate;
    }
}
