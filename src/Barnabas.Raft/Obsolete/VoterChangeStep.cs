using Barnabas.Kernel;

namespace Barnabas.Raft;

public readonly partial record struct VoterChangeStep
{
    [Obsolete("Use Result.")]
    public ErrorCode? Answer { get => Result; init => Result = value; }

    [Obsolete("Use RequestVersions.")]
    public Voter? AskVersions { get => RequestVersions; init => RequestVersions = value; }
}
