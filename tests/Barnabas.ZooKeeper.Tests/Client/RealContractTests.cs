namespace Barnabas.ZooKeeper.Tests;

[Trait("Suite", "Interop")]
public class RealContractTests(RealContractTests.Server server) : IClassFixture<RealContractTests.Server>
{
    public static TheoryData<string> Cases => Contract.Cases;

    [ZooKeeperTheory]
    [MemberData(nameof(Cases))]
    public void Real_ZooKeeper_keeps_the_contract(string name)
    {
        using RealRig rig = new(server.Process);
        Contract.Run(rig, name);
    }

    public sealed class Server : IDisposable
    {
        private RealZooKeeper? _process;

        internal RealZooKeeper Process => _process ??= RealZooKeeper.Start();

        public void Dispose() => _process?.Dispose();
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class ZooKeeperTheoryAttribute : TheoryAttribute
    {
        public ZooKeeperTheoryAttribute()
        {
            Skip = new ZooKeeperFactAttribute().Skip;
        }
    }
}
