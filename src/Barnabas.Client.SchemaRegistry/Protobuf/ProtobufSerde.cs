using System.Buffers;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Barnabas.Client.SchemaRegistry;

/// <summary>
/// Protobuf for generated classes. Between schema id and message, the data contains the message indexes, because a
/// schema may define several message types.
/// </summary>
internal sealed class ProtobufSerde<T> : SchemaSerde<T>
    where T : class, IMessage<T>, new()
{
    private readonly MessageParser<T> _parser = new(static () => new T());
    private readonly MessageDescriptor _descriptor = new T().Descriptor;
    private readonly TypeSchema _schema;

    public ProtobufSerde(SchemaRegistryClient registry, SchemaSerdeOptions? options)
        : base(registry, options)
    {
        _schema = new TypeSchema(
            _descriptor.FullName, new Schema(SchemaType.Protobuf, MessageIndexes.FileOf(_descriptor).ToBase64()));
        OwnSelector = MessageIndexes.Encode(MessageIndexes.Of(_descriptor));
    }

    public override T Deserialize(ReadOnlySpan<byte> data, in SerializationContext context)
    {
        ReadOnlySpan<byte> body = WireFormat.Body(data, out _);
        return _parser.ParseFrom(body[MessageIndexes.Measure(body)..]);
    }

    protected override TypeSchema SchemaOf(T value) => _schema;

    protected override void WriteBody(T value, IBufferWriter<byte> destination) => value.WriteTo(destination);

    protected override async ValueTask<Schema> ResolveAsync(
        TypeSchema type, string subject, CancellationToken cancellation) =>
        await FormAsync(type.Schema.Text, WellKnownImports.Contains, cancellation).ConfigureAwait(false);

    // Other serializers leave map entries in place, and some register well-known files like any other.
    protected override IEnumerable<Func<Task<Schema>>> OtherForms(CancellationToken cancellation)
    {
        foreach (string text in new[] { _schema.Schema.Text, _descriptor.File.SerializedData.ToBase64() }.Distinct())
        {
            if (text != _schema.Schema.Text)
            {
                yield return () => FormAsync(text, WellKnownImports.Contains, cancellation);
            }

            if (HasOptionalImports(_descriptor.File))
            {
                yield return () => FormAsync(text, WellKnownImports.IsOfProtobuf, cancellation);
            }
        }
    }

    // The data names its type by the position in the file, and readers look that up in the registered schema.
    protected override ValueTask<bool> FitsAsync(
        TypeSchema type, Schema registered, CancellationToken cancellation) =>
        new(registered.Type == SchemaType.Protobuf
            && MessagePositions.Of(registered.Text).GetValueOrDefault(type.Name)
                == MessagePositions.Of(type.Schema.Text)[type.Name]);

    // Map entries that the registered text declares count in the indexes.
    protected override ValueTask<byte[]?> SelectorAsync(
        TypeSchema type, Schema registered, CancellationToken cancellation) =>
        new(registered.Type == SchemaType.Protobuf
            && MessagePositions.WithEntries(registered.Text, _descriptor) is { } indexes
                ? MessageIndexes.Encode(indexes)
                : null);

    private static Schema TextOf(FileDescriptor file, IReadOnlyList<SchemaReference> references) =>
        new(SchemaType.Protobuf, file.SerializedData.ToBase64()) { References = references };

    private static bool HasOptionalImports(FileDescriptor file) => file.Dependencies.Any(static import =>
        !WellKnownImports.IsOfProtobuf(import.Name)
        && (WellKnownImports.Contains(import.Name) || HasOptionalImports(import)));

    private async Task<Schema> FormAsync(string text, Func<string, bool> isBuiltIn, CancellationToken cancellation) =>
        await WithImportsAsync(_descriptor.File, isBuiltIn, cancellation).ConfigureAwait(false) with { Text = text };

    // Every imported file has a subject with its file name, as with Confluent's serializers, unless the registry has it
    // built in. Imports cannot be circular.
    private async Task<Schema> WithImportsAsync(
        FileDescriptor file, Func<string, bool> isBuiltIn, CancellationToken cancellation)
    {
        List<SchemaReference> references = [];
        foreach (FileDescriptor import in file.Dependencies)
        {
            if (isBuiltIn(import.Name))
            {
                continue;
            }

            Schema schema = await WithImportsAsync(import, isBuiltIn, cancellation).ConfigureAwait(false);
            if (Options.AutoRegister)
            {
                await Registry.RegisterAsync(import.Name, schema, cancellation).ConfigureAwait(false);
            }

            RegisteredSchema registered =
                await Registry.FindAsync(import.Name, schema, cancellation).ConfigureAwait(false);
            references.Add(new SchemaReference(import.Name, import.Name, registered.Version));
        }

        return TextOf(file, references);
    }
}
