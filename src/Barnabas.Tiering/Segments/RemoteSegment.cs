using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Tiering;

/// <summary>The metadata of one upload.</summary>
/// <param name="End">Exclusive.</param>
/// <param name="Epochs">Those of its records, ascending; at least one.</param>
public sealed record RemoteSegment(
    Uuid Id, Offset Start, Offset End, int Size, long MaxTimestamp, ImmutableArray<EpochEntry> Epochs)
{
    public RemoteSegmentState State { get; init; }

    /// <summary>When it entered its state.</summary>
    public long EventTimestamp { get; init; }

    /// <summary>False if its transaction index is known to be empty (KIP-1058).</summary>
    public bool MayHaveAborts { get; init; }

    /// <summary>From a Java plug-in (KIP-917); usually default.</summary>
    public ImmutableArray<byte> CustomMetadata { get; init; }

    public LeaderEpoch LastEpoch => Epochs[^1].Epoch;

    public LeaderEpoch EpochAt(Offset offset) =>
        Epochs.LastOrDefault(entry => entry.StartOffset <= offset, Epochs[0]).Epoch;
}
