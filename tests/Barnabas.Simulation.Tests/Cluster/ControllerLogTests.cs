using Barnabas.Configuration;
using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

/// <summary>The metadata log of a node that is only a controller. It grows by a NoOp record twice a second.</summary>
public sealed class ControllerLogTests
{
    private const string Directory = SimulatedBroker.FirstDirectory + "/__cluster_metadata-0";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly SimulatedWorld _world = new(1);

    [Fact]
    public void Damage_is_not_taken_for_an_incomplete_write_after_a_kill()
    {
        SimulatedBroker controller = Start("");
        _world.RunFor(TimeSpan.FromSeconds(20));
        controller.Stop(SimulatedEnd.Kill);
        using (IDiskFile file = controller.Node.Disk.Open(
            $"{Directory}/00000000000000000000.log", FileOpening.ReadWrite))
        {
            file.SetLength(file.Length / 2);
        }

        controller.Start();

        Assert.True(_world.RunUntil(() => controller.IsReady || controller.Failure is not null, Patience));
        Assert.Contains("committed", controller.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void Deleted_segments_are_removed()
    {
        SimulatedBroker controller = Start("""
            metadata.log.segment.ms=10000
            metadata.log.max.snapshot.interval.ms=10000
            metadata.max.retention.ms=10000

            """);
        _world.RunFor(TimeSpan.FromMinutes(10));

        IReadOnlyList<string> names = controller.Node.Disk.List(Directory);
        Assert.DoesNotContain(names, static name => name.StartsWith("00000000000000000000.", StringComparison.Ordinal));
    }

    private SimulatedBroker Start(string properties)
    {
        SimulatedBroker controller = new(
            _world, properties, place: ClusterPlace.Alone with { Roles = ProcessRoles.Controller });
        controller.Start();
        Assert.True(_world.RunUntil(() => controller.IsReady, Patience));
        return controller;
    }
}
