using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Why a part of this node waits or refuses now, for <c>barnabas why</c> and <c>cluster health</c>.</summary>
/// <remarks>
/// A user sees it with Describe on its topic and its group, or on the cluster if it has neither.
/// </remarks>
/// <param name="Code">The machine-readable kind of reason, such as one of <c>ReasonCodes</c>.</param>
/// <param name="Text">It names no topic, group, transactional id or path, because ACLs may hide them.</param>
internal sealed record NodeReason(string Code, string Text)
{
    /// <summary>
    /// More text, only for users who may describe the cluster and <see cref="OtherTopic"/>. It may name that topic, and
    /// paths.
    /// </summary>
    public string? Detail { get; init; }

    public string? Topic { get; init; }

    /// <summary>Of <see cref="Topic"/>; -1 for none.</summary>
    public int Partition { get; init; } = -1;

    public string? Group { get; init; }

    /// <summary>Left out for a user who may not describe it.</summary>
    public string? TransactionalId { get; init; }

    /// <summary>A topic that is waited for. Left out for a user who may not describe it.</summary>
    public string? OtherTopic { get; init; }

    /// <summary>The brokers or voters that are waited for.</summary>
    public IReadOnlyList<BrokerId> Nodes { get; init; } = [];

    /// <summary>A number whose meaning depends on the code; -1 for none.</summary>
    public long Count { get; init; } = -1;

    /// <summary>For how long it has been so; -1 if that is unknown.</summary>
    public long AgeMs { get; init; } = -1;
}
