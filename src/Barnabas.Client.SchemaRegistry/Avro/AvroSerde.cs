using System.Buffers;
using System.Collections.Concurrent;
using Avro;
using Avro.Generic;
using Avro.IO;
using AvroSchema = Avro.Schema;

namespace Barnabas.Client.SchemaRegistry;

/// <summary>
/// Base of the Avro serdes. Deserializing needs the schema that a value was written with, which is fetched from the
/// registry once per schema id.
/// </summary>
internal abstract class AvroSerde<T>(SchemaRegistryClient registry, SchemaSerdeOptions? options)
    : SchemaSerde<T>(registry, options), IPreparingDeserializer<T>
{
    // With the topic, because ids are unique only within a context of the registry.
    private readonly ConcurrentDictionary<(int Id, string Topic, bool IsKey), DatumReader<T>> _readers = new();

    public bool IsReady(ReadOnlySpan<byte> data, in SerializationContext context) =>
        !WireFormat.TryReadId(data, out int id) || _readers.ContainsKey((id, context.Topic, context.IsKey));

    public async ValueTask PrepareAsync(
        ReadOnlyMemory<byte> data, SerializationContext context, CancellationToken cancellation)
    {
        WireFormat.Body(data.Span, out int id);
        await LoadAsync(id, context, cancellation).ConfigureAwait(false);
    }

    /// <summary>Only what is known to be the record's fault is final: a callback can throw anything.</summary>
    public bool IsTransient(Exception failure) => TransientFailure.IsMarked(failure)
        || failure is not (SchemaRegistryException { IsAboutSchema: true }
            or FormatException or InvalidDataException or AvroException or Newtonsoft.Json.JsonException);

    public override T Deserialize(ReadOnlySpan<byte> data, in SerializationContext context)
    {
        ReadOnlySpan<byte> body = WireFormat.Body(data, out int id);
        if (!_readers.TryGetValue((id, context.Topic, context.IsKey), out DatumReader<T>? reader))
        {
            reader = Load(id, context);
        }

        using MemoryStream stream = new(body.ToArray(), writable: false);
        return reader.Read(default!, new BinaryDecoder(stream));
    }

    protected abstract DatumReader<T> NewReader(AvroSchema written);

    private DatumReader<T> Load(int id, SerializationContext context) =>
        Blocking.ResultOf(() => LoadAsync(id, context, CancellationToken.None));

    private async Task<DatumReader<T>> LoadAsync(int id, SerializationContext context, CancellationToken cancellation)
    {
        Schema schema = await Registry.GetForRecordAsync(id, SubjectOf(context), cancellation).ConfigureAwait(false);
        if (schema.Type != SchemaType.Avro)
        {
            throw new FormatException($"The value was written as {schema.Type}, not as Avro (schema id {id}).");
        }

        return _readers[(id, context.Topic, context.IsKey)] =
            NewReader(await ParseAsync(schema, cancellation).ConfigureAwait(false));
    }

    protected override async ValueTask<bool> FitsAsync(
        TypeSchema type, Schema registered, CancellationToken cancellation) =>
        registered.Type == SchemaType.Avro && HaveSameEncoding(
            AvroSchema.Parse(type.Schema.Text), await ParseAsync(registered, cancellation).ConfigureAwait(false));

    protected override async ValueTask<byte[]?> SelectorAsync(
        TypeSchema type, RegisteredSchema registered, CancellationToken cancellation)
    {
        if (registered.Schema.Type != SchemaType.Avro
            || await ParseAsync(registered.Schema, cancellation).ConfigureAwait(false) is not UnionSchema union)
        {
            return null;
        }

        AvroSchema own = AvroSchema.Parse(type.Schema.Text);
        for (int index = 0; index < union.Count; index++)
        {
            if (HaveSameEncoding(own, union[index]))
            {
                using MemoryStream stream = new();
                new BinaryEncoder(stream).WriteUnionIndex(index);
                return stream.ToArray();
            }
        }

        return null;
    }

    // The bytes contain no names: readers take them apart by the schema alone. Documentation, aliases and defaults may
    // differ.
    private static bool HaveSameEncoding(AvroSchema own, AvroSchema registered) =>
        SchemaNormalization.ToParsingForm(own) == SchemaNormalization.ToParsingForm(registered)
        && LogicalTypes.Agree(own, registered);

    protected abstract DatumWriter<T> WriterOf(T value);

    protected override void WriteBody(T value, IBufferWriter<byte> destination)
    {
        using MemoryStream stream = new();
        BinaryEncoder encoder = new(stream);
        WriterOf(value).Write(value, encoder);
        encoder.Flush();
        destination.Write(stream.GetBuffer().AsSpan(0, (int)stream.Length));
    }

    private async Task<AvroSchema> ParseAsync(Schema schema, CancellationToken cancellation)
    {
        if (schema.References.Count == 0)
        {
            return AvroSchema.Parse(schema.Text);
        }

        // The Avro parser resolves named types only within one text. So parse a union of the referenced schemas
        // followed by the schema itself, which is wrapped in a map because a union may not directly contain another
        // union.
        List<string> texts = [];
        await AddReferencesAsync(schema, texts, [], cancellation).ConfigureAwait(false);
        texts.Add($$"""{"type":"map","values":{{schema.Text}}}""");
        UnionSchema all = (UnionSchema)AvroSchema.Parse($"[{string.Join(',', texts)}]");
        return ((MapSchema)all.Schemas[^1]).ValueSchema;
    }

    // Depth first, so that referenced schemas precede those that use them.
    private async Task AddReferencesAsync(
        Schema schema, List<string> texts, HashSet<string> names, CancellationToken cancellation)
    {
        foreach (SchemaReference reference in schema.ResolvedReferences)
        {
            if (names.Add(reference.Name))
            {
                Schema used = await Registry.GetForRecordAsync(reference, cancellation).ConfigureAwait(false);
                await AddReferencesAsync(used, texts, names, cancellation).ConfigureAwait(false);
                texts.Add(used.Text);
            }
        }
    }
}
