namespace Barnabas.Coordination;

/// <summary>Determines the partition of a group.</summary>
public static class GroupPartition
{
    /// <summary>
    /// Returns the partition of <c>__consumer_offsets</c> that contains the group: the absolute value of Java's string
    /// hash, modulo the number of partitions. All brokers and tools of a cluster must agree on this.
    /// </summary>
    public static int Of(ReadOnlySpan<char> groupId, int partitions)
    {
        int hash = JavaHash(groupId);

        // The absolute value of int.MinValue does not fit, so it counts as 0.
        return hash == int.MinValue ? 0 : Math.Abs(hash) % partitions;
    }

    /// <summary>Java's <c>String.hashCode</c>.</summary>
    internal static int JavaHash(ReadOnlySpan<char> text)
    {
        int hash = 0;
        foreach (char unit in text)
        {
            hash = unchecked((31 * hash) + unit);
        }

        return hash;
    }
}
