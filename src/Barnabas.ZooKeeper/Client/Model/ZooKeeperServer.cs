namespace Barnabas.ZooKeeper;

/// <summary>The client port of a member of the ensemble.</summary>
public readonly record struct ZooKeeperServer(string Host, int Port)
{
    public override string ToString() => Host.Contains(':') ? $"[{Host}]:{Port}" : $"{Host}:{Port}";
}
