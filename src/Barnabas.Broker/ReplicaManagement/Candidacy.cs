using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>What an offline log with records does under a controller that compares no logs (I-77).</summary>
/// <param name="Awaited">The broker that the step is about, if any.</param>
/// <param name="Successor">The replica that the controller would elect instead of the offline log.</param>
internal readonly record struct Candidacy(CandidacyStep Step, BrokerId Awaited, BrokerId Successor)
{
    /// <param name="peers">In the order of the assignment, in which Apache Kafka elects.</param>
    /// <param name="allowsLoss"><c>unclean.leader.election.enable</c> of the topic.</param>
    /// <param name="mayContinueAlone">Replicas that are stopped or cannot be compared need not be awaited.</param>
    public static Candidacy Decide(IReadOnlyList<PeerReplica> peers, bool allowsLoss, bool mayContinueAlone)
    {
        PeerReplica? successor = First(peers.OrderByDescending(static peer => peer.IsEligible), CanLead);
        Candidacy Result(CandidacyStep step, PeerReplica? awaited = null) =>
            new(step, awaited?.Broker ?? BrokerId.None, successor?.Broker ?? BrokerId.None);

        return successor switch
        {
            { IsSilent: true } => Result(CandidacyStep.AwaitSuccessor, successor),
            { IsPreferred: true } => Result(CandidacyStep.GiveWay, successor),
            _ when First(peers, static peer => peer.IsSilent) is { } silent =>
                Result(CandidacyStep.AwaitResponse, silent),
            _ when First(peers, static peer => peer.IsPreferred) is { } preferred =>
                Result(CandidacyStep.AwaitPreferred, preferred),
            _ when !(allowsLoss && mayContinueAlone) && First(peers, static peer => peer.IsIncomparable) is { } other =>
                Result(other.Log == PeerLog.Refused ? CandidacyStep.AwaitPermission : CandidacyStep.AwaitChoice, other),
            _ when !allowsLoss => Result(CandidacyStep.AwaitSetting),
            null when !mayContinueAlone => Result(CandidacyStep.AwaitReplica),
            _ => Result(CandidacyStep.Continue),
        };
    }

    /// <summary>
    /// True if Apache Kafka may complete a reassignment with the next change of a partition whose ISR is this replica.
    /// It does that before it elects, so it would remove the replica that is to take over.
    /// </summary>
    public static bool MayCompleteReassignment(PartitionImage state, BrokerId self) =>
        !state.Removing.IsEmpty && !state.Removing.Contains(self) && state.Adding.All(added => added == self);

    /// <summary>True if Apache Kafka can elect the replica without the setting and without the command.</summary>
    public static bool IsElectedCleanly(PartitionImage state, BrokerId self) =>
        state.Isr.Contains(self)
        || state.Elr.Contains(self)
        || (state is { Isr.IsEmpty: true, Elr.IsEmpty: true } && state.LastKnownElr.Contains(self));

    private static bool CanLead(PeerReplica peer) => peer.IsElectable && peer.Log != PeerLog.Offline;

    private static PeerReplica? First(IEnumerable<PeerReplica> peers, Func<PeerReplica, bool> matches) =>
        peers.Where(matches).Cast<PeerReplica?>().FirstOrDefault();
}
