using System.Globalization;

namespace Barnabas.Client.Simulation.Tests;

/// <summary><c>why --group</c> does not blame members that work, and its advice heals the group.</summary>
[Collection(nameof(ClientMachine))]
public sealed class GroupAdviceTests
{
    [Theory]
    [InlineData(GroupFault.DeadLetterHangs, "group-dead-letters-waiting")]
    [InlineData(GroupFault.DeadLetterHangsAtNewLeader, "group-dead-letters-waiting")]
    [InlineData(GroupFault.StateRefused, "group-state-waiting")]
    [InlineData(GroupFault.CommitsRefused, "group-coordinator-impaired")]
    [InlineData(GroupFault.LeaderPaused, "partition-not-served")]
    [InlineData(GroupFault.MetadataDiskHangs, "group-coordinator-impaired")]
    public void Following_the_advice_heals_the_group(GroupFault fault, string code)
    {
        string? setting = Environment.GetEnvironmentVariable("BARNABAS_SIMULATION_SEEDS");
        int seeds = int.TryParse(setting, CultureInfo.InvariantCulture, out int set) ? set : 1;
        for (int seed = 1; seed <= seeds; seed++)
        {
            GroupIncident incident = new((ulong)seed);
            Exception? failure = null;
            // Not a thread of the pool: that belongs to the clients.
            Thread world = new(() => failure = Xunit.Record.Exception(() => incident.Run(fault, code)));
            world.Start();
            world.Join();
            Assert.True(failure is null, $"seed {seed}: {failure}\n{string.Join('\n', incident.Story)}");
        }
    }
}
