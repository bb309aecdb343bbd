namespace Barnabas.Broker;

/// <summary>Events of TLS for the operator. The texts may contain text of peers, but no secrets.</summary>
public interface ITlsEvents
{
    /// <summary>Certificates were loaded, at the start or after a change.</summary>
    void TlsConfigured(string what)
    {
    }

    /// <summary>
    /// A handshake has failed, a changed file was refused, a certificate expires soon, or a listener is open to
    /// everybody. The text includes the remedy.
    /// </summary>
    void TlsProblem(string what)
    {
    }
}
