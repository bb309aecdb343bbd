using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>How the clients of one listener log in. Immutable.</summary>
internal sealed class SaslListener
{
    public required IReadOnlyList<OfferedMechanism> Mechanisms { get; init; }

    public IEnumerable<string> Names => Mechanisms.Select(static mechanism => mechanism.Name);

    /// <summary><c>sasl.server.max.receive.size</c>.</summary>
    public required int MessageBytesMax { get; init; }

    /// <summary><c>barnabas.sasl.login.timeout.ms</c>.</summary>
    public required TimeSpan LoginTimeout { get; init; }

    /// <summary><c>connection.failed.authentication.delay.ms</c>.</summary>
    public required TimeSpan FailureDelay { get; init; }

    /// <summary>For the steps of which <see cref="ISaslServer.IsSlow"/> is true.</summary>
    public required IMailbox SlowSteps { get; init; }

    public required TimeProvider Time { get; init; }

    public required LoginFailureLog Failures { get; init; }
}
