using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Raft;

namespace Barnabas.Broker;

/// <summary>
/// Handles requests to the leader to change the voters (KIP-853), and answers them. On the quorum's mailbox.
/// </summary>
internal sealed class VoterAdministration(
    QuorumReplica replica, ReplicaKey self, MetadataQuorumOptions options, IQuorumPeers peers) : IQuorumMembership
{
    private VoterChanges? _changes;
    private int _epoch = -1;
    private Action<ErrorCode, string?>? _respond;

    public MonotonicTime Deadline => _changes?.Deadline ?? MonotonicTime.Never;

    public IEnumerable<BrokerId> Voters => replica.Core.Voters.Voters.Select(static voter => voter.Key.Id);

    public short KRaftVersion => replica.KRaftVersion;

    public void Begin(VoterChange change, Action<ErrorCode, string?> respond, MonotonicTime now)
    {
        Turn(now);
        if (_changes is not { } changes)
        {
            respond(ErrorCode.NotLeaderOrFollower, "This node does not lead the quorum.");
            return;
        }

        VoterChangeStep step = changes.Begin(change, replica.KRaftVersion, now);
        if (step.Result is { } refusal)
        {
            // The previous change may not have been answered yet.
            respond(refusal, step.Message);
            return;
        }

        _respond = respond;
        try
        {
            CarryOut(step);
        }
        catch (DiskException)
        {
            // The caller answers. The change is given up after its timeout.
            _respond = null;
            throw;
        }
    }

    /// <param name="levels">The supported levels of kraft.version; null if the node did not respond.</param>
    public void OnVersions(BrokerId node, (short Min, short Max)? levels, MonotonicTime now)
    {
        if (_changes is { } changes)
        {
            CarryOut(changes.OnVersions(node, levels, replica.KRaftVersion, now));
        }
    }

    public string? LackFor(short kraftVersion)
    {
        string? problem = "This node does not lead the quorum.";
        _changes?.TryUpgrade(kraftVersion, out problem);
        return problem;
    }

    /// <summary>
    /// Writes the voters into the log, with their directories and the level of kraft.version that allows it. Only if
    /// there is no <see cref="LackFor"/>. Throws a transient <see cref="DiskException"/> if the disk is full.
    /// </summary>
    public void Upgrade(short kraftVersion)
    {
        VoterSet? voters = _changes?.TryUpgrade(kraftVersion, out _);
        Invariant.That(voters is not null);
        replica.Append(voters);
    }

    public void Turn(MonotonicTime now)
    {
        if (!replica.IsLeader || _epoch != replica.Epoch)
        {
            CarryOut(_changes?.Abort() ?? default);
            _changes = null;
        }

        if (replica.IsLeader && _changes is null)
        {
            _epoch = replica.Epoch;
            Voter own = new() { Key = self, Endpoints = [.. options.OwnEndpoints] };
            _changes = new VoterChanges(own, replica.Core, replica.Voters, options.RequestTimeout);
        }

        if (_changes is { } changes)
        {
            CarryOut(changes.OnTime(now));
            CarryOut(changes.OnCommitted());
        }
    }

    private void CarryOut(VoterChangeStep step)
    {
        if (step.RequestVersions is { } voter)
        {
            peers.RequestVersions(voter);
        }

        if (step.Append is { } voters)
        {
            CarryOut(_changes!.OnAppended(replica.Append(voters)));
        }

        if (step.Result is { } error)
        {
            _respond?.Invoke(error, step.Message);
            _respond = null;
        }

        if (step.Resign)
        {
            replica.Resign();
        }
    }
}
