using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>
/// Decides from the reports of <see cref="Witnesses"/> which brokers are silent. Such a broker hands its partitions
/// over like one that cannot write, and is fenced only when its session expires. So a false alarm never leaves a
/// partition without a leader, and never causes an unclean election (I-57).
/// </summary>
internal static class SilenceReports
{
    /// <summary>Stores the report in a heartbeat, and updates the sessions that it concerns.</summary>
    public static void Store(ControllerStep step, BrokerSession sender, BrokerHeartbeatRequest heartbeat)
    {
        if (sender.IsSilent)
        {
            // Its witnesses may be gone.
            Evaluate(step, new BrokerId(heartbeat.BrokerId));
        }

        if (heartbeat.SilenceVersion == 0 || heartbeat.SilenceVersion < sender.SilenceVersion)
        {
            return;
        }

        IReadOnlyList<(BrokerId, long)> before = sender.SilentBrokers;
        sender.SilenceVersion = heartbeat.SilenceVersion;
        sender.SilentBrokers =
        [
            .. heartbeat.SilentBrokers
                .Take(step.Image.Brokers.Count)
                .Select(static silent => (new BrokerId(silent.BrokerId), silent.BrokerEpoch)),
        ];
        foreach ((BrokerId broker, _) in before.Concat(sender.SilentBrokers))
        {
            Evaluate(step, broker);
        }
    }

    /// <summary>For one broker in a step, because they share partitions. Reports are repeated.</summary>
    public static void AddHandover(ControllerStep step, BrokerSession sender)
    {
        foreach ((BrokerId broker, long epoch) in sender.SilentBrokers)
        {
            if (step.RecordCount == 0 && step.Sessions.Find(broker, epoch) is { IsSilent: true })
            {
                BrokerChanges.AddHandover(step, broker);
            }
        }
    }

    private static void Evaluate(ControllerStep step, BrokerId id)
    {
        if (!step.Image.TryGetBroker(id, out BrokerRegistration? broker)
            || step.Sessions.Find(id, broker.Epoch) is not { } session)
        {
            return;
        }

        int reports = Witnesses.Of(step.Image, id).Count(witness =>
            step.Sessions.Find(witness.Id, witness.Epoch) is { IsSilent: false } reporter
            && step.Now >= reporter.TrustedFrom
            && reporter.SilentBrokers.Contains((id, broker.Epoch)));
        bool isSilent = step.Options.DetectsSilence && reports >= Witnesses.Required;
        if (session.IsSilent && !isSilent)
        {
            session.TrustedFrom = step.Now + Witnesses.DistrustTime;
        }

        session.IsSilent = isSilent;
    }
}
