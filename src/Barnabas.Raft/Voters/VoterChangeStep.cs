using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>What must be done after a step of <see cref="VoterChanges"/>. Nothing is set if it is waiting.</summary>
public readonly partial record struct VoterChangeStep
{
    /// <summary>The result for the request; null if it is not known yet.</summary>
    public ErrorCode? Result { get; init; }

    /// <summary>An explanation of the error; may be null.</summary>
    public string? Message { get; init; }

    /// <summary>The node that must be asked for its supported versions, at the address in the request.</summary>
    public Voter? RequestVersions { get; init; }

    /// <summary>The voter set to be appended to the log, followed by <see cref="VoterChanges.OnAppended"/>.</summary>
    public VoterSet? Append { get; init; }

    /// <summary>The leader is not one of the committed voters, so it must resign.</summary>
    public bool Resign { get; init; }

    internal static VoterChangeStep Refuse(ErrorCode error, string message) =>
        new() { Result = error, Message = message };
}
