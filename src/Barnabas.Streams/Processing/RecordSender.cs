using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>Where an output record comes from.</summary>
/// <param name="Node">The name of the sink.</param>
/// <param name="Context">Describes the input record; only set if <see cref="TaskContext.KeepsSources"/> is.</param>
/// <param name="Source">The input record as consumed; null under the same condition, or if there is none.</param>
internal sealed record RecordSender(string Node, RecordContext Context = default, ConsumeResult? Source = null);
