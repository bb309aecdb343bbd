using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>The committed offset of a group in one partition.</summary>
/// <param name="Offset">
/// The offset of the next record to read: the last processed offset plus one. Must not be negative.
/// </param>
/// <param name="Metadata">Any text to store with the offset; brokers accept up to 4096 bytes by default.</param>
public readonly record struct CommittedOffset(Offset Offset, string Metadata = "")
{
    // A default value must mean that the epoch is unknown.
    private readonly int _epochPlusOne;

    /// <summary>The offset of the next record to read: the last processed offset plus one.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The offset is negative.</exception>
    public Offset Offset { get; init => field = Checked(value); } = Checked(Offset);

    /// <summary>
    /// The leader epoch of the last processed record; -1 if unknown. With it, the next consumer notices if an unclean
    /// leader election has removed that record (KIP-320).
    /// </summary>
    public LeaderEpoch LeaderEpoch
    {
        get => new(_epochPlusOne - 1);
        init => _epochPlusOne = value.Value + 1;
    }

    private static Offset Checked(Offset offset)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset.Value, nameof(Offset));
        return offset;
    }
}
