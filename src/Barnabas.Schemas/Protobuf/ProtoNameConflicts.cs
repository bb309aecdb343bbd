namespace Barnabas.Schemas;

/// <summary>Finds a name that is defined twice, so that compilers and clients refuse the schema.</summary>
internal sealed class ProtoNameConflicts(WorkBudget budget)
{
    /// <summary>By the full name of each type, the file that defines it.</summary>
    private readonly Dictionary<string, string> _owners = [];

    /// <exception cref="InvalidSchemaException">There is such a name.</exception>
    public void Check(ProtobufSchema schema)
    {
        ProtoType root = schema.File.Root;
        CheckScope(root, schema.File.Services.Select(static service => service.Name));
        foreach (ProtoType message in root.Descendants().Where(static type => !type.IsEnum))
        {
            CheckScope(message, message.Fields.Select(static field => field.Name));
        }

        Claim(root.Descendants(), "the schema");
        HashSet<(string Path, ProtobufSchema? Schema)> seen = [];
        for (Queue<ProtobufSchema> open = new([schema]); open.TryDequeue(out ProtobufSchema? importer);)
        {
            foreach (ProtoFile.Import import in importer.File.Imports)
            {
                ProtobufSchema? imported = importer.FindImport(import.Path, budget);
                if (!seen.Add((import.Path, imported)))
                {
                    continue;
                }

                // By path, because two imports may refer to different versions of a third.
                Claim(
                    imported?.File.Root.Descendants() ?? BuiltInImports.NamesOf(import.Path)!.Types.Values,
                    $"\"{BuiltInImports.CanonicalPath(import.Path)}\"");
                if (imported is not null)
                {
                    open.Enqueue(imported);
                }
            }
        }
    }

    private void CheckScope(ProtoType scope, IEnumerable<string> members)
    {
        HashSet<string> names = [];
        foreach (string name in members
            .Concat(scope.Types.Select(static type => type.Name))
            .Concat(scope.Extensions.Select(static field => field.Name)))
        {
            budget.Spend(WorkBudget.NodeSteps);
            if (!names.Add(name))
            {
                throw new InvalidSchemaException($"{scope.FullName}.{name} is defined twice"[1..]);
            }
        }

        if (scope.Fields.Find(field => field.KeyType is not null && !names.Add(field.EntryName)) is { } map)
        {
            throw new InvalidSchemaException(
                $"the map {scope.FullName[1..]}.{map.Name} needs the name {map.EntryName} for its entry type");
        }
    }

    private void Claim(IEnumerable<ProtoType> types, string file)
    {
        foreach (ProtoType type in types)
        {
            budget.Spend(WorkBudget.NodeSteps + type.FullName.Length);
            if (!_owners.TryAdd(type.FullName, file) && _owners[type.FullName] != file)
            {
                throw new InvalidSchemaException(
                    $"the type {type.FullName[1..]} is defined in both {_owners[type.FullName]} and {file}");
            }
        }
    }
}
