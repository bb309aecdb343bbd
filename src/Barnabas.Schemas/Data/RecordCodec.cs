using System.Text.Json;

namespace Barnabas.Schemas;

/// <summary>
/// Reads, writes and checks the data of one schema: what follows the <see cref="SchemaTag"/>. Data that does not fit
/// the schema or exceeds a limit causes a <see cref="FormatException"/>; if a pattern takes too long, its inner
/// exception is a <see cref="TimeoutException"/>. Thread-safe.
/// </summary>
public abstract class RecordCodec
{
    /// <summary>Also ends a cycle of references.</summary>
    private const int ReferenceDepthMax = 50;

    /// <summary>For each byte. Only schemas that try many alternatives on the same data need more than a few.</summary>
    private const int StepsPerByte = 200;
    private const int StepsMin = 1_000_000;

    private protected RecordCodec()
    {
    }

    /// <param name="find">Is asked once for each direct or indirect reference.</param>
    /// <exception cref="InvalidSchemaException">A schema is malformed, or exceeds a limit.</exception>
    public static RecordCodec Of(
        StoredSchema schema, Func<StoredSchema.Reference, StoredSchema> find, WorkBudget? budget = null)
    {
        budget ??= new WorkBudget();
        if (schema.Format == SchemaFormat.Protobuf)
        {
            // Only the grammar is required, so that the schemas of any registry can be read.
            ProtoMessages messages = new(budget);
            return new ProtobufCodec(Load<ProtoFile>(schema, find, messages.Add), messages);
        }

        ParsedSchema parsed = Load<ParsedSchema>(schema, find, (candidate, imports) => ParsedSchema.Parse(
            candidate.Format,
            candidate.Text,
            [
                .. candidate.References
                    .Zip(imports, static (reference, import) => new SchemaImport(reference.Name, import))
            ],
            budget));
        return parsed is AvroSchema avro ? new AvroCodec(avro.Root) : new JsonCodec((JsonSchema)parsed);
    }

    /// <summary>What the data of this size may take to be checked.</summary>
    public static long StepsFor(long bytes) => StepsMin + (StepsPerByte * bytes);

    /// <summary>
    /// A codec that reads and writes the indexes of Protobuf messages by one numbering. Without one, all are tried in
    /// reading, and a message is not written if the entry types that its schema declares make its index ambiguous.
    /// </summary>
    public virtual RecordCodec With(MapEntryCounting counting) => this;

    /// <summary>The full name of the record or message, or the title of a JSON Schema; null if there is none.</summary>
    public abstract string? NameOf(ReadOnlySpan<byte> data);

    /// <summary>Like <see cref="NameOf"/>, but of an ambiguous record all the messages that it may be.</summary>
    /// <param name="budget">If given, is spent on ruling out the messages that the body does not fit.</param>
    public virtual IReadOnlyList<string?> NamesOf(ReadOnlySpan<byte> data, WorkBudget? budget) => [NameOf(data)];

    /// <summary>A warning if <see cref="Decode"/> has to choose among several messages; otherwise null.</summary>
    public virtual string? AmbiguityOf(ReadOnlySpan<byte> data) => null;

    public abstract void Decode(ReadOnlySpan<byte> data, Utf8JsonWriter json, JsonStyle style = JsonStyle.Plain);

    /// <param name="json">UTF-8.</param>
    /// <param name="message">The full name of a Protobuf message; null for the first one of the file.</param>
    public byte[] Encode(ReadOnlySpan<byte> json, JsonStyle style, string? message = null)
    {
        try
        {
            return Encode(JsonData.Parse(json), style, message, new WorkBudget(StepsFor(json.Length)));
        }
        catch (InvalidSchemaException limit)
        {
            throw TooComplex(limit);
        }
    }

    /// <summary>Stricter than <see cref="Decode"/>, which shows what it can.</summary>
    public void Validate(ReadOnlySpan<byte> data, WorkBudget budget)
    {
        try
        {
            Check(data, budget);
        }
        catch (InvalidSchemaException limit)
        {
            throw TooComplex(limit);
        }
    }

    private protected abstract byte[] Encode(JsonElement value, JsonStyle style, string? message, WorkBudget budget);

    private protected abstract void Check(ReadOnlySpan<byte> data, WorkBudget budget);

    private static FormatException TooComplex(InvalidSchemaException limit) =>
        new("it takes too much work, or has a number with too many digits", limit);

    /// <summary>Parses each schema once, after those that it refers to.</summary>
    private static T Load<T>(
        StoredSchema root, Func<StoredSchema.Reference, StoredSchema> find, Func<StoredSchema, List<T>, T> parse)
    {
        Dictionary<(string, int), T> parsed = [];
        return Visit(root, 0);

        T Visit(StoredSchema schema, int depth)
        {
            if (depth > ReferenceDepthMax)
            {
                throw new InvalidSchemaException($"its references are nested more than {ReferenceDepthMax} deep");
            }

            List<T> imports = [];
            foreach (StoredSchema.Reference reference in schema.References)
            {
                if (!parsed.TryGetValue((reference.Subject, reference.Version), out T? import))
                {
                    parsed[(reference.Subject, reference.Version)] = import = Visit(find(reference), depth + 1);
                }

                imports.Add(import);
            }

            return parse(schema, imports);
        }
    }
}
