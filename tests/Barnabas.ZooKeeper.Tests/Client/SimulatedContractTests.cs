namespace Barnabas.ZooKeeper.Tests;

public class SimulatedContractTests
{
    public static TheoryData<string> Cases => Contract.Cases;

    [Theory]
    [MemberData(nameof(Cases))]
    public void The_simulated_ensemble_keeps_the_contract(string name)
    {
        Contract.Run(new SimulatedRig(seed: 1, servers: 1), name);
        Contract.Run(new SimulatedRig(seed: 2, servers: 3), name);
    }
}
