using System.Text.Json;

namespace Barnabas.Schemas;

/// <summary>Parses an Avro schema.</summary>
internal sealed class AvroSchema : ParsedSchema
{
    private const int NameLengthMax = 1000;

    private readonly Dictionary<string, AvroType> _defined = [];
    private readonly List<SchemaImport> _visible;
    private readonly WorkBudget _budget;
    private readonly AvroType _root;

    public AvroSchema(JsonElement source, IReadOnlyList<SchemaImport> imports, WorkBudget budget)
        : base(imports)
    {
        _budget = budget;
        _visible = AllImports(budget);
        _root = Read(source, "");
    }

    public override SchemaFormat Format => SchemaFormat.Avro;

    public AvroType Root => _root;

    private protected override string Print(bool normalize) =>
        JsonText.Print(writer => new AvroPrinter(writer, [.. _defined.Values], normalize).Write(_root, ""));

    private protected override void Compare(ParsedSchema writer, Comparison comparison) =>
        new AvroCompatibility(comparison).Check("", _root, ((AvroSchema)writer)._root);

    private static bool IsPrimitive(string name) =>
        name is "null" or "boolean" or "int" or "long" or "float" or "double" or "bytes" or "string";

    private static string Qualify(string name, string space) =>
        name.Contains('.') ? name.TrimStart('.') : space == "" ? name : $"{space}.{name}";

    private static string Identifier(string? name) =>
        name is { Length: > 0 and <= NameLengthMax } && !char.IsDigit(name[0])
        && name.All(static sign => sign == '_' || char.IsLetterOrDigit(sign))
            ? name
            : throw new InvalidSchemaException(name is null ? "a name is missing" : $"\"{name}\" is not a valid name");

    private static JsonElement Required(JsonElement owner, string name, JsonValueKind? kind = null) =>
        owner.ValueKind == JsonValueKind.Object && owner.TryGetProperty(name, out JsonElement value)
        && (kind is null || value.ValueKind == kind)
            ? value
            : throw new InvalidSchemaException($"\"{name}\" is missing or has the wrong type in {owner.GetRawText()}");

    private static List<string> Strings(JsonElement owner, string name)
    {
        List<string> strings = [];
        foreach (JsonElement item in Required(owner, name, JsonValueKind.Array).EnumerateArray())
        {
            strings.Add(item.ValueKind == JsonValueKind.String
                ? item.GetString()!
                : throw new InvalidSchemaException($"\"{name}\" must contain strings"));
        }

        return strings;
    }

    private static List<string> AliasesOf(JsonElement owner) =>
        owner.TryGetProperty("aliases", out _) ? Strings(owner, "aliases") : [];

    private static void ReadSymbols(AvroType type)
    {
        foreach (string symbol in Strings(type.Source, "symbols"))
        {
            if (!type.Symbols.Add(Identifier(symbol)))
            {
                throw new InvalidSchemaException($"the enum {type} has the symbol {symbol} twice");
            }

            type.SymbolList.Add(symbol);
        }

        type.DefaultSymbol = TextOf(type.Source, "default");
        if (type.DefaultSymbol is { } fallback && !type.Symbols.Contains(fallback))
        {
            throw new InvalidSchemaException($"the default {fallback} is no symbol of the enum {type}");
        }
    }

    private AvroType Read(JsonElement source, string space)
    {
        if (source.ValueKind == JsonValueKind.Array)
        {
            return ReadUnion(source, space);
        }

        string kind = (source.ValueKind == JsonValueKind.String
            ? source
            : Required(source, "type", JsonValueKind.String)).GetString()!;
        return (source.ValueKind == JsonValueKind.Object ? kind : null) switch
        {
            "record" or "error" => Define("record", source, space),
            "enum" or "fixed" => Define(kind, source, space),
            "array" => new AvroType(kind, source) { Children = { Read(Required(source, "items"), space) } },
            "map" => new AvroType(kind, source) { Children = { Read(Required(source, "values"), space) } },
            _ when IsPrimitive(kind) => new AvroType(kind, source),
            _ => Find(Qualify(kind, space)) ?? Find(kind)
                ?? throw new InvalidSchemaException($"the type {kind} is not defined"),
        };
    }

    private AvroType? Find(string name)
    {
        _budget.Spend((_visible.Count + 1L) * (WorkBudget.NodeSteps + (name.Length / 8)));
        if (_defined.TryGetValue(name, out AvroType? own))
        {
            return own;
        }

        List<AvroType> imported =
        [
            .. _visible.Select(import => ((AvroSchema)import.Schema)._defined.GetValueOrDefault(name))
                .OfType<AvroType>(),
        ];
        DependsOnImportOrder |= imported.Exists(type => type != imported[0]);
        return imported.FirstOrDefault();
    }

    private AvroType ReadUnion(JsonElement source, string space)
    {
        AvroType union = new("union", source);
        HashSet<string> names = [];
        foreach (JsonElement item in source.EnumerateArray())
        {
            AvroType branch = Read(item, space);
            if (branch.Kind == "union" || !names.Add(branch.ToString()))
            {
                throw new InvalidSchemaException(
                    branch.Kind == "union" ? "a union contains a union" : $"a union contains {branch} twice");
            }

            union.Children.Add(branch);
        }

        return union;
    }

    private AvroType Define(string kind, JsonElement source, string outer)
    {
        string fullName = Qualify(
            Required(source, "name", JsonValueKind.String).GetString()!, TextOf(source, "namespace") ?? outer);
        if (fullName.Length > NameLengthMax || fullName.StartsWith('.'))
        {
            throw new InvalidSchemaException($"this name is too long or begins with a dot: {fullName}");
        }

        int dot = fullName.LastIndexOf('.');
        string space = fullName[..Math.Max(dot, 0)];
        List<string> aliases = AliasesOf(source);
        _budget.Spend((aliases.Count + 1L) * fullName.Length);
        AvroType type = new(kind, source)
        {
            FullName = fullName,
            Name = Identifier(fullName[(dot + 1)..]),
            Namespace = space,
            Aliases = aliases.ConvertAll(alias => Qualify(alias, space)),
        };
        if (IsPrimitive(type.Name) || !_defined.TryAdd(fullName, type))
        {
            throw new InvalidSchemaException($"the type {fullName} is already defined");
        }

        switch (kind)
        {
            case "enum":
                ReadSymbols(type);
                break;
            case "fixed":
                type.Size = Required(source, "size", JsonValueKind.Number).TryGetInt32(out int size) && size >= 0
                    ? size
                    : throw new InvalidSchemaException($"the size of {fullName} is not valid");
                break;
            default:
                ReadFields(type);
                break;
        }

        return type;
    }

    private void ReadFields(AvroType record)
    {
        foreach (JsonElement field in Required(record.Source, "fields", JsonValueKind.Array).EnumerateArray())
        {
            string name = Identifier(Required(field, "name", JsonValueKind.String).GetString());
            if (TextOf(field, "order")?.ToUpperInvariant() is not (null or "ASCENDING" or "DESCENDING" or "IGNORE"))
            {
                throw new InvalidSchemaException($"the order of the field {name} is not valid");
            }

            AvroType type = Read(Required(field, "type"), record.Namespace);
            record.FieldList.Add(new AvroType.Field(name, type, AliasesOf(field), field));
            if (!record.Fields.TryAdd(name, record.FieldList[^1]))
            {
                throw new InvalidSchemaException($"the record {record} has the field {name} twice");
            }
        }
    }
}
