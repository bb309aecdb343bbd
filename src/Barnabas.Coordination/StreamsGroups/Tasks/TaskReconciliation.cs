namespace Barnabas.Coordination;

/// <summary>
/// Moves a member of a streams group towards its target assignment, one step at a time. First it must give up what is
/// not in the target. Then it gets the new epoch, and each missing task as soon as that is free. So a task is never
/// active on two members (I-115), and a process never has it twice (I-116).
/// </summary>
/// <remarks>
/// A member that keeps a task in another role keeps its state open: a standby stays until it can become active, and an
/// active task becomes a standby in the same response that revokes it.
/// </remarks>
/// <param name="Change">Contains the member, the tasks that it reports, and the holders of all tasks.</param>
/// <param name="TargetEpoch">The epoch of the target assignment.</param>
internal sealed record TaskReconciliation(StreamsMemberChange Change, int TargetEpoch, AssignedTasks Target)
{
    private StreamsMember Member => Change.After;

    public StreamsMember Advance()
    {
        if (Member.IsReconciledTo(TargetEpoch))
        {
            return Member;
        }

        if (Member.State != MemberState.UnrevokedPartitions)
        {
            return Next(Member.Epoch);
        }

        bool isStillRevoking = Member.PendingRevocation.Items.Any(MayOwn);
        return isStillRevoking ? Member : Next(Member.Epoch + 1);
    }

    private bool MayOwn(AssignedTask task) => Change.Owned?.Contains(task) ?? true;

    /// <param name="revokingEpoch">The epoch of the member if it must give up tasks.</param>
    private StreamsMember Next(int revokingEpoch)
    {
        var kept = new List<AssignedTask>();
        var revoked = new List<AssignedTask>();
        foreach (AssignedTask task in Member.Assigned.Items)
        {
            AssignedTask? wanted = Target.Find(task.Id);
            if (wanted is { Role: TaskRole.Active } || wanted?.Role == task.Role)
            {
                kept.Add(task);
                continue;
            }

            bool becomesReplica = wanted is { } replica && IsFree(replica);
            if (becomesReplica)
            {
                kept.Add(wanted!.Value);
            }

            // The next owner of an active task must wait for its release, even if it stays here as a replica.
            if (!becomesReplica || task.Role == TaskRole.Active)
            {
                revoked.Add(task);
            }
        }

        return revoked.Exists(MayOwn)
            ? With(revokingEpoch, MemberState.UnrevokedPartitions, AssignedTasks.Of(kept), AssignedTasks.Of(revoked))
            : Grant(AssignedTasks.Of(kept));
    }

    private StreamsMember Grant(AssignedTasks kept)
    {
        List<AssignedTask> missing = [.. Target.Items.Where(task => !kept.Contains(task))];
        List<AssignedTask> free = missing.FindAll(IsFree);
        return With(
            TargetEpoch,
            free.Count == missing.Count ? MemberState.Stable : MemberState.UnreleasedPartitions,
            AssignedTasks.Of(AssignedTasks.Of(free).InEpoch(TargetEpoch).Items.Concat(kept.Items)),
            AssignedTasks.None);
    }

    private bool IsFree(AssignedTask task) => Change.Group.HoldersOf(task.Id).All(holder =>
        holder.Id == Change.FormerId
        || (holder.ProcessId != Member.ProcessId
            && (task.Role != TaskRole.Active || holder.ActiveSince(task.Id) is null)));

    private StreamsMember With(int epoch, MemberState state, AssignedTasks assigned, AssignedTasks revoked) =>
        Member with
        {
            Epoch = epoch,
            PreviousEpoch = Member.Epoch,
            State = state,
            Assigned = assigned,
            PendingRevocation = revoked,
        };
}
