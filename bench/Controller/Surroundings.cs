using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.ControllerBench;

/// <summary>What the controller core asks its node for, with the same answers in each run.</summary>
internal sealed class Surroundings : IConfigValidation, IQuorumMembership, IEntropy
{
    private readonly Random _random = new(1);

    public IEnumerable<BrokerId> Voters => [];

    public short KRaftVersion => 0;

    public string? LackFor(short kraftVersion) => null;

    public string? Validate(ConfigResource resource, IReadOnlyDictionary<string, string> proposed) => null;

    public bool IsList(ConfigResourceType type, string key) => false;

    public string? StaticValue(ConfigResourceType type, string key) => key == "min.insync.replicas" ? "2" : null;

    public void Fill(Span<byte> destination) => _random.NextBytes(destination);

    public ulong NextUInt64() => (ulong)_random.NextInt64();
}
