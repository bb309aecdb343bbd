using Barnabas.Kernel;

namespace Barnabas.Metadata.Tests;

/// <summary>A quorum that does not change by itself.</summary>
internal sealed class FixedMembership : IQuorumMembership
{
    public IEnumerable<BrokerId> Voters { get; set; } = [];

    public short KRaftVersion { get; set; }

    public string? Lack { get; set; }

    public string? LackFor(short kraftVersion) => Lack;
}
