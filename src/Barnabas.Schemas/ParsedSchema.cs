using System.Text.Json;

namespace Barnabas.Schemas;

/// <summary>A valid schema with its imports. Not thread-safe.</summary>
public abstract class ParsedSchema
{
    public const int TextLengthMax = 1_000_000;

    private protected ParsedSchema(IReadOnlyList<SchemaImport> imports)
    {
        Imports = imports;
    }

    public abstract SchemaFormat Format { get; }

    public IReadOnlyList<SchemaImport> Imports { get; }

    /// <summary>The schema printed again, so that spacing and comments make no difference.</summary>
    public string Text => field ??= Print(normalize: false);

    /// <summary>Like <see cref="Text"/>, and whatever has no order is sorted.</summary>
    public string NormalizedText => field ??= Print(normalize: true);

    /// <summary>
    /// Equal for equal schemas. That is the normal form, unless a compiler would refuse the schema: then that form
    /// could be the one of a valid schema.
    /// </summary>
    public virtual string Identity => NormalizedText;

    /// <summary>For Protobuf a <c>FileDescriptorProto</c> in base64, otherwise <see cref="Text"/>.</summary>
    public virtual string SerializedText => Text;

    /// <summary>
    /// Equal Protobuf schemas give their messages the same indexes only if this is equal too. Empty for the indexes of
    /// the normal form.
    /// </summary>
    public string Numbering { get; private protected set; } = "";

    /// <summary>Several imports define a name that the schema uses, so their order decides its meaning.</summary>
    public bool DependsOnImportOrder { get; private protected set; }

    /// <exception cref="InvalidSchemaException">The text is no valid schema, or exceeds a limit.</exception>
    public static ParsedSchema Parse(
        SchemaFormat format, string text, IReadOnlyList<SchemaImport>? imports = null, WorkBudget? budget = null)
    {
        imports ??= [];
        budget ??= new WorkBudget();
        if (text.Length > TextLengthMax)
        {
            throw new InvalidSchemaException($"it has {text.Length} characters, more than {TextLengthMax}");
        }

        if (imports.FirstOrDefault(import => import.Schema.Format != format) is { } foreign)
        {
            throw new InvalidSchemaException($"the reference {foreign.Name} has another format");
        }

        budget.Spend(text.Length);
        return format switch
        {
            SchemaFormat.Avro => new AvroSchema(JsonText.Parse(text), imports, budget),
            SchemaFormat.Json => new JsonSchema(JsonText.Parse(text), imports, budget),
            _ => ProtobufSchema.Read(text, imports, budget),
        };
    }

    /// <summary>
    /// A check for new Protobuf schemas. Parsing omits it, so that stored schemas stay usable whoever accepted them.
    /// </summary>
    /// <exception cref="InvalidSchemaException">A compiler would refuse the schema.</exception>
    public virtual void RequireCompilable(WorkBudget budget)
    {
    }

    /// <summary>Why this schema cannot read all data of <paramref name="writer"/>; empty if it can.</summary>
    /// <exception cref="InvalidSchemaException">The check exceeds a limit.</exception>
    public IReadOnlyList<string> ProblemsReading(ParsedSchema writer, WorkBudget? budget = null)
    {
        Comparison comparison = new(budget ?? new WorkBudget());
        if (writer.Format == Format)
        {
            Compare(writer, comparison);
        }
        else
        {
            comparison.Report($"the reader's format is {Format}, the writer's {writer.Format}");
        }

        return comparison.Problems;
    }

    /// <summary>The direct and indirect imports, each schema once, the nearest first.</summary>
    private protected List<SchemaImport> AllImports(WorkBudget budget)
    {
        List<SchemaImport> all = [.. Imports];
        HashSet<ParsedSchema> seen = [];
        for (int i = 0; i < all.Count; i++)
        {
            budget.Spend(WorkBudget.NodeSteps);
            if (seen.Add(all[i].Schema))
            {
                all.AddRange(all[i].Schema.Imports);
            }
        }

        return [.. all.Distinct()];
    }

    private protected static string? TextOf(JsonElement owner, string name) =>
        !owner.TryGetProperty(name, out JsonElement value) || value.ValueKind == JsonValueKind.Null ? null
        : value.ValueKind == JsonValueKind.String ? value.GetString()
        : throw new InvalidSchemaException($"\"{name}\" must be a string");

    private protected abstract string Print(bool normalize);

    private protected abstract void Compare(ParsedSchema writer, Comparison comparison);
}
