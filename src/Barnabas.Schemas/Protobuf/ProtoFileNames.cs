namespace Barnabas.Schemas;

/// <summary>
/// What the names in one file mean, for the registry and for records alike. A file sees its own types, then those of
/// its imports in their order, and of indirect imports only the public ones.
/// </summary>
internal sealed class ProtoFileNames
{
    /// <param name="exportsOf">The <see cref="Exported"/> names of the reference with this name, or null.</param>
    public ProtoFileNames(ProtoFile file, Func<string, ProtoNames?> exportsOf, WorkBudget budget)
    {
        (Visible, Exported) = (new ProtoNames(budget), new ProtoNames(budget));
        foreach (ProtoType type in file.Root.Descendants())
        {
            if (!Exported.Types.TryAdd(type.FullName, type))
            {
                Problem ??= $"the type {type.FullName} is defined twice";
            }
        }

        Visible.Include(Exported);
        foreach (ProtoFile.Import import in file.Imports)
        {
            if ((exportsOf(import.Path) ?? BuiltInImports.NamesOf(import.Path)) is not { } names)
            {
                Problem ??= $"the import {import.Path} is not among the references";
                continue;
            }

            Visible.Include(names);
            if (import.Modifier == "public ")
            {
                Exported.Include(names);
            }
        }
    }

    public ProtoNames Visible { get; }

    /// <summary>The own names and those of public imports.</summary>
    public ProtoNames Exported { get; }

    /// <summary>Why the file is invalid, or null. Its records may still be readable.</summary>
    public string? Problem { get; }
}
