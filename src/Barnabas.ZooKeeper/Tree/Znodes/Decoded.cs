using System.Diagnostics.CodeAnalysis;

namespace Barnabas.ZooKeeper;

/// <summary>The content of a znode, or the reason why it is malformed.</summary>
public readonly record struct Decoded<T>(T? Value, ZnodeProblem? Problem)
    where T : class
{
    public bool TryGet([NotNullWhen(true)] out T? value)
    {
        value = Value;
        return value is not null;
    }

    /// <summary>The value; or null, after the problem was added to the list.</summary>
    public T? OrReport(ICollection<ZnodeProblem> problems)
    {
        if (Problem is not null)
        {
            problems.Add(Problem);
        }

        return Value;
    }
}
