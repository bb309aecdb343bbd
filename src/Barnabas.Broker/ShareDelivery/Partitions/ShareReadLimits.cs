namespace Barnabas.Broker;

/// <summary>Limits of one read for a share fetch; see <see cref="Storage.PartitionLog.Read"/>.</summary>
internal readonly record struct ShareReadLimits(int BytesMax, bool AtLeastOneBatch, bool MayWait);
