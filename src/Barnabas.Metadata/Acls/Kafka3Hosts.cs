namespace Barnabas.Metadata;

/// <summary>Kafka 3 compares the host of an ACL with the text of the client's address.</summary>
public static class Kafka3Hosts
{
    /// <summary>
    /// True for a range, an IPv4 address with leading zeros, and an IPv6 address with brackets. Other spellings of an
    /// IPv6 address match in every mode.
    /// </summary>
    public static bool AppliesOnlyInKRaftMode(string host) =>
        HostRange.TryParse(host, out _)
        && (host.AsSpan().ContainsAny('/', '[')
            || (!host.Contains(':', StringComparison.Ordinal)
                && host.Split('.').Any(static part => part is ['0', _, ..])));
}
