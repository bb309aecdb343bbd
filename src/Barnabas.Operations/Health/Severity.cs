namespace Barnabas.Operations;

/// <summary>How urgent a finding is.</summary>
public enum Severity
{
    /// <summary>Worth knowing; the cluster is healthy all the same.</summary>
    Info,

    /// <summary>Clients are served, but with less redundancy or room than there should be.</summary>
    Warning,

    /// <summary>Some clients fail, or are about to.</summary>
    Critical,
}
