namespace Barnabas.Operations;

/// <summary>Whether a broker serves.</summary>
public enum BrokerState
{
    /// <summary>It is a member of the cluster and answers.</summary>
    Up,

    /// <summary>The cluster counts it as alive, but it does not answer.</summary>
    Unreachable,

    /// <summary>It answers, but the controller has fenced it: it is starting, stopping or cut off.</summary>
    Fenced,

    /// <summary>The cluster does not count it as alive, and it does not answer.</summary>
    Down,
}
