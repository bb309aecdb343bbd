namespace Barnabas.Simulation.Tests;

public sealed class FailedStartTests
{
    /// <summary>The warning about the znode is logged while the logs are opened.</summary>
    [Fact]
    public void An_exception_while_the_logs_are_opened_ends_the_process()
    {
        BrokerRig rig = new BrokerRig(1).Start();
        rig.Close(1);
        rig.Tree.Put("/brokers/topics/t", "{");
        rig[1].Listener = static line =>
        {
            if (line.Contains("No log is changed because of that", StringComparison.Ordinal))
            {
                throw new InvalidOperationException("a bug");
            }
        };

        rig[1].Start();

        Assert.NotNull(Record.Exception(() => rig.World.RunFor(TimeSpan.FromSeconds(30))));
        Assert.Equal("The broker cannot open its logs or start its services: a bug", rig[1].Failure);
    }
}
