namespace Barnabas.Broker;

/// <summary>What the authorizer reports. Called from any thread; must not block.</summary>
public interface IAuthorizerEvents
{
    /// <summary>True while the operator wants every decision, although the configuration does not ask for it.</summary>
    bool WantsAudit => false;

    /// <summary>A decision, in the format of Apache Kafka's authorizer log.</summary>
    void AccessDecided(string line)
    {
    }

    /// <summary>Something about authorization that the operator should change. The text says what and how.</summary>
    void AuthorizerWarning(string what)
    {
    }
}
