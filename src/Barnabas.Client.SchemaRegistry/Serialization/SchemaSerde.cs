using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net;

namespace Barnabas.Client.SchemaRegistry;

/// <summary>
/// Common part of the serdes for all schema languages. The schema id of a type is looked up once per topic and then
/// cached.
/// </summary>
internal abstract class SchemaSerde<T>(SchemaRegistryClient registry, SchemaSerdeOptions? options)
    : ISerde<T>, IPreparingSerializer<T>
{
    private const int SchemaNotFound = 40403;

    // One entry per topic, key or value, and type. TypeSchema is compared by reference.
    private readonly ConcurrentDictionary<(string Topic, bool IsKey, TypeSchema Schema), Header> _headers = new();

    protected SchemaRegistryClient Registry { get; } = registry;

    protected SchemaSerdeOptions Options { get; } = options ?? new SchemaSerdeOptions();

    /// <summary>The bytes after the id that select the type within its own schema.</summary>
    protected byte[] OwnSelector { get; init; } = [];

    /// <summary>True if <see cref="SelectorIn"/> is also needed for a schema that this serde has registered.</summary>
    protected bool SelectorNeedsStoredSchema { get; init; }

    public bool IsReady(T value, in SerializationContext context) => TryGetHeader(SchemaOf(value), context, out _);

    public async ValueTask PrepareAsync(T value, SerializationContext context, CancellationToken cancellation) =>
        await FindHeaderAsync(SchemaOf(value), context, cancellation).ConfigureAwait(false);

    public void Serialize(T value, IBufferWriter<byte> destination, in SerializationContext context)
    {
        TypeSchema schema = SchemaOf(value);
        if (!TryGetHeader(schema, context, out Header? header))
        {
            header = FindHeader(schema, context);
        }

        WireFormat.WritePrefix(destination, header.Id);
        destination.Write(header.Selector);
        WriteBody(value, destination);
    }

    public abstract T Deserialize(ReadOnlySpan<byte> data, in SerializationContext context);

    /// <summary>Returns the schema of a value; the same object for all values of one type.</summary>
    protected abstract TypeSchema SchemaOf(T value);

    protected abstract void WriteBody(T value, IBufferWriter<byte> destination);

    /// <summary>
    /// Returns the schema to register or to find, after doing the same with the schemas that it references.
    /// </summary>
    protected virtual ValueTask<Schema> ResolveAsync(
        TypeSchema type, string subject, CancellationToken cancellation) => new(type.Schema);

    /// <summary>
    /// Returns other forms in which the schema may have been registered. Only asked if schemas are not
    /// registered automatically and the usual form was not found.
    /// </summary>
    protected virtual IEnumerable<Func<Task<Schema>>> OtherForms(CancellationToken cancellation) => [];

    /// <summary>The subject of what is read; null if it depends on the name of the type.</summary>
    protected string? SubjectOf(in SerializationContext context) =>
        Options.Subjects == SubjectNaming.Topic ? SubjectOf(context, name: "") : null;

    /// <summary>Returns true if readers with a registered schema understand what this serde writes.</summary>
    protected virtual ValueTask<bool> FitsAsync(
        TypeSchema type, Schema registered, CancellationToken cancellation) =>
        new(registered.Type == type.Schema.Type);

    /// <summary>Returns the bytes that select the type in a registered schema that equals its own, or fits.</summary>
    protected virtual byte[] SelectorIn(RegisteredSchema registered) => OwnSelector;

    /// <summary>
    /// Returns the bytes that select a type in a schema that does not fit as it is, such as a union; null if none do.
    /// </summary>
    protected virtual ValueTask<byte[]?> SelectorAsync(
        TypeSchema type, RegisteredSchema registered, CancellationToken cancellation) => default;

    /// <summary>Looks a schema up, and if it is not found, its other forms.</summary>
    protected async Task<RegisteredSchema> FindAsync(
        string subject, Schema schema, IEnumerable<Func<Task<Schema>>> otherForms, CancellationToken cancellation)
    {
        try
        {
            return await Registry.FindAsync(subject, schema, cancellation).ConfigureAwait(false);
        }
        catch (SchemaRegistryException error) when (error.ErrorCode == SchemaNotFound)
        {
            foreach (Func<Task<Schema>> form in otherForms)
            {
                if (await TryFindAsync(subject, form, cancellation).ConfigureAwait(false) is { } found)
                {
                    return found;
                }
            }

            throw;
        }
    }

    private bool TryGetHeader(
        TypeSchema type, in SerializationContext context, [NotNullWhen(true)] out Header? header) =>
        _headers.TryGetValue((context.Topic, context.IsKey, type), out header)
        && header.Deletions == Registry.Deletions;

    private Header FindHeader(TypeSchema type, SerializationContext context) =>
        Blocking.ResultOf(() => FindHeaderAsync(type, context, CancellationToken.None));

    private async Task<Header> FindHeaderAsync(
        TypeSchema type, SerializationContext context, CancellationToken cancellation)
    {
        string subject = SubjectOf(context, type.Name);
        int deletions = Registry.Deletions;
        (int id, byte[] selector) = Options.UseLatestVersion
            ? await LatestAsync(subject, type, cancellation).ConfigureAwait(false)
            : await OwnAsync(subject, type, cancellation).ConfigureAwait(false);
        return _headers[(context.Topic, context.IsKey, type)] = new Header(id, selector, deletions);
    }

    private async Task<(int Id, byte[] Selector)> OwnAsync(
        string subject, TypeSchema type, CancellationToken cancellation)
    {
        Schema schema = await ResolveAsync(type, subject, cancellation).ConfigureAwait(false);
        if (Options.AutoRegister)
        {
            int id = await Registry.RegisterAsync(subject, schema, cancellation).ConfigureAwait(false);
            if (!SelectorNeedsStoredSchema)
            {
                return (id, OwnSelector);
            }
        }

        RegisteredSchema found =
            await FindAsync(subject, schema, OtherForms(cancellation), cancellation).ConfigureAwait(false);
        return (found.Id, SelectorIn(found));
    }

    private async Task<RegisteredSchema?> TryFindAsync(
        string subject, Func<Task<Schema>> form, CancellationToken cancellation)
    {
        try
        {
            Schema other = await form().ConfigureAwait(false);
            return await Registry.FindAsync(subject, other, cancellation).ConfigureAwait(false);
        }
        catch (SchemaRegistryException error) when (error.Status == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    private async Task<(int Id, byte[] Selector)> LatestAsync(
        string subject, TypeSchema type, CancellationToken cancellation)
    {
        RegisteredSchema latest =
            await Registry.GetVersionAsync(subject, cancellation: cancellation).ConfigureAwait(false);
        if (await FitsAsync(type, latest.Schema, cancellation).ConfigureAwait(false))
        {
            return (latest.Id, SelectorIn(latest));
        }

        return await SelectorAsync(type, latest, cancellation).ConfigureAwait(false) is { } selector
            ? (latest.Id, selector)
            : throw new InvalidOperationException(
                $"Values of {type.Name} cannot be written with the latest schema of {subject}, version "
                + $"{latest.Version}: its kind, its fields or the position of the type in it differ.");
    }

    private string SubjectOf(in SerializationContext context, string name) => Options.Subjects switch
    {
        SubjectNaming.Record => name,
        SubjectNaming.TopicRecord => $"{context.Topic}-{name}",
        _ => $"{context.Topic}-{(context.IsKey ? "key" : "value")}",
    };

    /// <summary>What precedes a value. It is valid until the client's next deletion in the registry.</summary>
    private sealed record Header(int Id, byte[] Selector, int Deletions);
}
