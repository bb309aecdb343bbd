namespace Barnabas.Simulation.Tests;

/// <summary>A few seeds with the rules of Windows; <c>long-run --windows</c> runs more.</summary>
public sealed class WindowsModeTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Nodes_and_clusters_survive_random_faults_on_Windows(ulong seed)
    {
        Assert.Empty(WindowsMode.Run(() => new NodeSimulation(seed).Run()).Findings);
        Assert.Empty(WindowsMode.Run(() => new ClusterSimulation(seed).Run()).Findings);
    }
}
