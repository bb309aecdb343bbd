namespace Barnabas.Tests;

/// <summary>A test that needs <see cref="RealZooKeeper"/>, and is skipped without it.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ZooKeeperFactAttribute : FactAttribute
{
    public ZooKeeperFactAttribute()
    {
        Skip = RealZooKeeper.ClassPath is null
            ? "ZooKeeper is neither in ../shared/apache-kafka/libs-3.9.2 nor installed from Debian."
            : null;
    }
}
