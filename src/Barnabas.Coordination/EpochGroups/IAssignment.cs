namespace Barnabas.Coordination;

/// <summary>
/// The computation of a group's target assignments. It has a copy of its input, because it may run on another thread.
/// </summary>
internal interface IAssignment<in TMember, TTarget>
{
    /// <summary>The name of the assignor, for the log.</summary>
    string Name { get; }

    /// <summary>The number of things to assign plus that of the subscriptions; 4000 take about a millisecond.</summary>
    long Size { get; }

    /// <summary>Returns the target of each member.</summary>
    /// <param name="previous">The last target of each member.</param>
    TTarget[] Assign(IReadOnlyList<TMember> members, TTarget[] previous);
}
