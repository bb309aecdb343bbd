using Barnabas.Configuration;
using Barnabas.Raft;

namespace Barnabas.Simulation.Tests;

/// <summary>The roles of a node in its cluster, and the addresses of the other nodes.</summary>
internal sealed record ClusterPlace
{
    /// <summary>The machines of the nodes are the first of their world, ordered by node id, starting with 1.</summary>
    public required int Id { get; init; }

    public ProcessRoles Roles { get; init; } = ProcessRoles.Broker | ProcessRoles.Controller;

    /// <summary>The line of <c>server.properties</c> with the controllers or the ensemble.</summary>
    public required string Quorum { get; init; }

    /// <summary>The initial voters of a dynamic quorum (KIP-853); null for a static one.</summary>
    public VoterSet? InitialControllers { get; init; }

    /// <summary>The release whose features the cluster begins with; null for the newest.</summary>
    public string? Release { get; init; }

    public bool UsesZooKeeper { get; init; }

    /// <summary>A cluster of one node.</summary>
    public static ClusterPlace Alone { get; } = new() { Id = 1, Quorum = "controller.quorum.voters=1@10.0.0.1:9093" };
}
