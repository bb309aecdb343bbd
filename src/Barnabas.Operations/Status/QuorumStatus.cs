namespace Barnabas.Operations;

/// <summary>The metadata quorum as its leader sees it.</summary>
public sealed record QuorumStatus(int Leader, int Epoch, long HighWatermark, IReadOnlyList<VoterStatus> Voters);
