namespace Barnabas.ZooKeeper;

/// <summary>Something that an operator should know about a broker or a znode, and what to do about it.</summary>
public sealed record Finding(string Subject, string Text)
{
    public static Finding Of(ZnodeProblem problem) => new(problem.Path, problem.Cause);

    public override string ToString() => $"{Subject}: {Text}";
}
