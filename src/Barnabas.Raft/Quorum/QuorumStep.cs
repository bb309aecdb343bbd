using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>
/// What the driver must do after a step, in this order: save the state and wait until it is durable, truncate the log,
/// append the leader change, process the payload of the response; then reply and send the requests.
/// </summary>
public sealed class QuorumStep
{
    private readonly List<QuorumRequest> _requests = [];

    /// <summary>
    /// How the leader's log contradicts committed records of this replica; null if it does not. The driver must then
    /// stop, without carrying out anything else.
    /// </summary>
    public string? Contradiction { get; internal set; }

    /// <summary>This replica has caught up, so the <see cref="VoterDoubts"/> of its start no longer hold.</summary>
    public bool ResolvesDoubts { get; internal set; }

    /// <summary>The state to be saved; null if it has not changed.</summary>
    public ElectionState? Save { get; internal set; }

    /// <summary>The new end of the log, which is never below the high watermark.</summary>
    public long? TruncateTo { get; internal set; }

    /// <summary>
    /// This replica has become the leader, so the control record that begins the epoch must be appended.
    /// </summary>
    public bool BecameLeader { get; internal set; }

    /// <summary>The voters that have elected the new leader, including itself.</summary>
    public IReadOnlyList<BrokerId> GrantingVoters { get; internal set; } = [];

    /// <summary>This replica was the leader before the step.</summary>
    public bool LostLeadership { get; internal set; }

    /// <summary>
    /// The records or the part of a snapshot in the response are valid and must be processed, followed by
    /// <see cref="QuorumInput.PayloadTaken"/> or <see cref="QuorumInput.PayloadRefused"/>.
    /// </summary>
    public bool TakePayload { get; internal set; }

    /// <summary>The response if the input was a request; otherwise null.</summary>
    public QuorumReply? Reply { get; internal set; }

    public IReadOnlyList<QuorumRequest> Requests => _requests;

    /// <summary>When <see cref="QuorumInput.TimePassed"/> is due, if there is no other input before.</summary>
    public MonotonicTime Deadline { get; internal set; }

    internal void Send(QuorumRequest request) => _requests.Add(request);
}
