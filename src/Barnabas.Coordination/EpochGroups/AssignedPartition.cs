using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>A partition assigned to a member.</summary>
/// <param name="Epoch">The assignment epoch in which the member got it; 0 in a target assignment.</param>
internal readonly record struct AssignedPartition(TopicIdPartition Id, int Epoch);
