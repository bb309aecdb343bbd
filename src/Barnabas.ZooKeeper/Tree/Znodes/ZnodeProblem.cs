namespace Barnabas.ZooKeeper;

/// <summary>Why a znode cannot be read, understood or written. The cause never quotes a secret.</summary>
public sealed record ZnodeProblem(string Path, string Cause)
{
    public override string ToString() => $"{Path}: {Cause}";
}
