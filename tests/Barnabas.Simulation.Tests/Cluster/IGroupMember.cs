using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

/// <summary>A member of a group that divides the partitions of a topic among its members.</summary>
internal interface IGroupMember
{
    /// <summary>It does not leave the group any more.</summary>
    bool IsStopped { get; set; }

    /// <summary>The member epoch or the generation; 0 while it is not a member.</summary>
    int Epoch { get; }

    IReadOnlyCollection<TopicIdPartition> Assigned { get; }

    void Work();
}
