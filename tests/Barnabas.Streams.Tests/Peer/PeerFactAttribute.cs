using Barnabas.Client.Tests;

namespace Barnabas.Streams.Tests;

/// <summary>A test that needs the broker that <see cref="PeerVersion"/> names.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class PeerFactAttribute : FactAttribute
{
    public PeerFactAttribute() => Skip = PeerVersion.WhySkipped(null);
}
