namespace Barnabas.Schemas;

/// <summary>The types and extensions that a file can name, by their full names.</summary>
internal sealed class ProtoNames(WorkBudget budget)
{
    public WorkBudget Budget => budget;

    public Dictionary<string, ProtoType> Types { get; } = [];

    public Dictionary<string, Extension> Extensions { get; } = [];

    /// <summary>A name was included with different definitions, of which the first counts.</summary>
    public bool DependsOnOrder { get; private set; }

    public ProtoType? FindType(string name, string scope) => Find(Types, name, scope);

    public Extension? FindExtension(string name, string scope) => Find(Extensions, name, scope);

    public string Qualify(string type, string scope) =>
        FindType(type, scope)?.FullName ?? throw new InvalidSchemaException($"the type {type} is unknown");

    public void Include(ProtoNames other)
    {
        foreach ((string name, ProtoType type) in other.Types)
        {
            budget.Spend(WorkBudget.NodeSteps + name.Length);
            DependsOnOrder |= !Types.TryAdd(name, type) && Types[name] != type;
        }

        foreach ((string name, Extension extension) in other.Extensions)
        {
            budget.Spend(WorkBudget.NodeSteps + name.Length);
            DependsOnOrder |= !Extensions.TryAdd(name, extension) && Extensions[name] != extension;
        }
    }

    /// <summary>Searches from the innermost scope outwards.</summary>
    private T? Find<T>(Dictionary<string, T> known, string name, string scope)
        where T : class
    {
        if (name[0] == '.')
        {
            return known.GetValueOrDefault(name);
        }

        for (; ; scope = scope[..scope.LastIndexOf('.')])
        {
            budget.Spend(WorkBudget.NodeSteps + scope.Length + name.Length);
            if (known.TryGetValue($"{scope}.{name}", out T? found) || scope == "")
            {
                return found;
            }
        }
    }

    /// <param name="Extendee">The full name of the message.</param>
    internal sealed record Extension(string FullName, string Extendee, ProtoField Field);
}
