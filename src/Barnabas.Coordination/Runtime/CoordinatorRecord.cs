using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>A record of a coordinator's log.</summary>
/// <param name="Value">Null for a tombstone, which deletes the key.</param>
internal sealed record CoordinatorRecord(IRecordMessage Key, MessageAndVersion? Value)
{
    public bool IsTombstone => Value is null;

    /// <summary>The topic's id for an offset whose value has none; otherwise zero.</summary>
    public Uuid TopicHint { get; set; }
}
