namespace Barnabas.Broker;

/// <summary>
/// The server side of one SASL exchange. For one thread at a time, and not used again after it has succeeded or failed.
/// An implementation may be <see cref="IDisposable"/>.
/// </summary>
internal interface ISaslServer
{
    /// <summary>True if the next message may block or take long, and so must not be evaluated on a reactor.</summary>
    bool IsSlow { get; }

    /// <summary>Takes the next message of the client, which may be any bytes.</summary>
    SaslOutcome Evaluate(byte[] message);
}
