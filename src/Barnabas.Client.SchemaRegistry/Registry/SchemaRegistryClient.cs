using System.Net;
using System.Text.Json.Serialization.Metadata;

namespace Barnabas.Client.SchemaRegistry;

/// <summary>
/// A client for the REST API of Confluent Schema Registry and compatible registries. Thread-safe; use one instance for
/// the lifetime of the process. All calls throw <see cref="SchemaRegistryException"/> if the registry returns an error
/// or cannot be reached.
/// </summary>
public sealed class SchemaRegistryClient : IDisposable
{
    private readonly RegistryRequests _requests;
    private readonly ResponseCache<(string Subject, SchemaType Type, string Text, string References), int> _ids;
    private readonly ResponseCache<(int Id, string? Subject), Schema> _schemas;
    private readonly UnknownIdRetries _unknownIds;
    private int _deletions;

    /// <summary>Creates a client; it connects on the first request.</summary>
    /// <param name="url">One URL, or several with commas between them.</param>
    public SchemaRegistryClient(string url)
        : this(new SchemaRegistryOptions { Urls = RegistryEndpoint.ParseUrls(url) })
    {
    }

    /// <summary>Creates a client; it connects on the first request.</summary>
    /// <param name="options">The registry URLs and other options.</param>
    /// <param name="handler">
    /// The HTTP handler, for example to configure certificates or a proxy; disposed with the client. Null for the
    /// default.
    /// </param>
    public SchemaRegistryClient(SchemaRegistryOptions options, HttpMessageHandler? handler = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        _requests = new RegistryRequests(options, handler);
        _unknownIds = new UnknownIdRetries(_requests, options.RetriesMax, options.CachedMax);
        _ids = new ResponseCache<(string, SchemaType, string, string), int>(options.CachedMax);
        _schemas = new ResponseCache<(int, string?), Schema>(options.CachedMax);
    }

    /// <summary>How many subjects this client has deleted. When it changes, serdes look their ids up again.</summary>
    internal int Deletions => Volatile.Read(ref _deletions);

    /// <summary>
    /// Registers a schema under a subject, unless it is registered already, and returns its id. The result is cached.
    /// </summary>
    public Task<int> RegisterAsync(string subject, Schema schema, CancellationToken cancellation = default) =>
        _ids.GetAsync(
            (subject, schema.Type, schema.Text, string.Join('\n', schema.References)),
            async () => (await PostAsync($"subjects/{Escape(subject)}/versions", schema).ConfigureAwait(false)).Id
                ?? throw MissingField("id"),
            cancellation);

    /// <summary>Looks up a schema under a subject. Throws if it is not registered there.</summary>
    public async Task<RegisteredSchema> FindAsync(
        string subject, Schema schema, CancellationToken cancellation = default) =>
        Registered(await PostAsync($"subjects/{Escape(subject)}", schema, cancellation).ConfigureAwait(false));

    /// <summary>Returns the schema with this id. The result is cached.</summary>
    public Task<Schema> GetAsync(int id, CancellationToken cancellation = default) =>
        GetForSubjectAsync(id, subject: null, cancellation);

    /// <summary>
    /// Returns the schema with this id in the context of a subject. In a registry with several contexts, ids are unique
    /// only within each. The result is cached.
    /// </summary>
    public Task<Schema> GetForSubjectAsync(int id, string? subject, CancellationToken cancellation = default) =>
        _schemas.GetAsync((id, subject), () => FetchAsync(id, subject), cancellation);

    /// <summary>Like <see cref="GetForSubjectAsync"/> for the id in a record, which is expected to exist.</summary>
    internal Task<Schema> GetForRecordAsync(int id, string? subject, CancellationToken cancellation) =>
        _schemas.GetAsync(
            (id, subject), () => _unknownIds.RunAsync(id, subject, () => FetchAsync(id, subject)), cancellation);

    /// <summary>Like <see cref="GetReferencedAsync"/> for a reference that a record depends on.</summary>
    internal Task<Schema> GetForRecordAsync(SchemaReference reference, CancellationToken cancellation) =>
        _unknownIds.RunAsync(reference, () => GetReferencedAsync(reference, cancellation)).WaitAsync(cancellation);

    /// <summary>Returns a referenced schema, also a soft-deleted one: old records still need it.</summary>
    internal async Task<Schema> GetReferencedAsync(SchemaReference reference, CancellationToken cancellation)
    {
        string path = $"subjects/{Escape(reference.Subject)}/versions/{reference.Version}?deleted=true";
        return SchemaOf(await GetMessageAsync(path, cancellation).ConfigureAwait(false), reference.Subject);
    }

    /// <summary>Returns one version of a subject.</summary>
    /// <param name="subject">The subject.</param>
    /// <param name="version">The version, starting with 1; null for the latest.</param>
    /// <param name="cancellation">Stops waiting.</param>
    public async Task<RegisteredSchema> GetVersionAsync(
        string subject, int? version = null, CancellationToken cancellation = default) =>
        Registered(await SendAsync(
            HttpMethod.Get,
            $"subjects/{Escape(subject)}/versions/{(version is { } number ? $"{number}" : "latest")}",
            null,
            RegistryJson.Default.RegistryMessage,
            cancellation).ConfigureAwait(false));

    /// <summary>Lists all subjects.</summary>
    public async Task<IReadOnlyList<string>> ListSubjectsAsync(CancellationToken cancellation = default) =>
        await SendAsync(HttpMethod.Get, "subjects", null, RegistryJson.Default.ListString, cancellation)
            .ConfigureAwait(false);

    /// <summary>Lists the versions of a subject.</summary>
    public async Task<IReadOnlyList<int>> ListVersionsAsync(
        string subject, CancellationToken cancellation = default) =>
        await SendAsync(
            HttpMethod.Get, $"subjects/{Escape(subject)}/versions", null, RegistryJson.Default.ListInt32, cancellation)
            .ConfigureAwait(false);

    /// <summary>
    /// Deletes a subject with all its versions. Schema ids stay valid, so that existing records can still be
    /// deserialized, unless <paramref name="permanent"/> is true.
    /// </summary>
    /// <param name="subject">The subject.</param>
    /// <param name="permanent">
    /// True for a hard delete, which also removes the schemas. The subject must have been deleted with false before.
    /// </param>
    /// <param name="cancellation">Stops waiting.</param>
    /// <returns>The deleted versions.</returns>
    public async Task<IReadOnlyList<int>> DeleteSubjectAsync(
        string subject, bool permanent = false, CancellationToken cancellation = default)
    {
        try
        {
            return await SendAsync(
                HttpMethod.Delete,
                $"subjects/{Escape(subject)}{(permanent ? "?permanent=true" : "")}",
                null,
                RegistryJson.Default.ListInt32,
                cancellation).ConfigureAwait(false);
        }
        finally
        {
            // Also after an error, which may have come after the deletion.
            _ids.Remove(key => key.Subject == subject);
            _schemas.Remove(_ => permanent);
            Interlocked.Increment(ref _deletions);
        }
    }

    /// <summary>Returns true if a schema is compatible with the latest version of a subject.</summary>
    public async Task<bool> IsCompatibleAsync(
        string subject, Schema schema, CancellationToken cancellation = default) =>
        (await PostAsync($"compatibility/subjects/{Escape(subject)}/versions/latest", schema, cancellation)
            .ConfigureAwait(false)).IsCompatible ?? throw MissingField("is_compatible");

    /// <summary>Checks a schema as its registration would. Returns why it is incompatible; null if it is not.</summary>
    internal async Task<IReadOnlyList<string>?> FindIncompatibilitiesAsync(
        string subject, Schema schema, CancellationToken cancellation)
    {
        RegistryMessage verdict =
            await PostAsync($"compatibility/subjects/{Escape(subject)}/versions?verbose=true", schema, cancellation)
                .ConfigureAwait(false);
        return (verdict.IsCompatible ?? throw MissingField("is_compatible")) ? null : verdict.Messages ?? [];
    }

    /// <summary>The subjects that have this schema, also as a soft-deleted version.</summary>
    internal Task<List<string>> ListSubjectsOfAsync(int id, CancellationToken cancellation) => SendAsync(
        HttpMethod.Get, $"schemas/ids/{id}/subjects?deleted=true", null, RegistryJson.Default.ListString, cancellation);

    /// <summary>
    /// Returns the compatibility level, such as <c>BACKWARD</c>, of a subject; null for the global level.
    /// </summary>
    public async Task<string> GetCompatibilityAsync(
        string? subject = null, CancellationToken cancellation = default) =>
        (await SendAsync(
            HttpMethod.Get,
            ConfigPath(subject) + (subject is null ? "" : "?defaultToGlobal=true"),
            null,
            RegistryJson.Default.RegistryMessage,
            cancellation).ConfigureAwait(false)).CompatibilityLevel ?? throw MissingField("compatibilityLevel");

    /// <summary>
    /// Sets the compatibility level of a subject; null for the global level, which applies to all subjects without
    /// their own.
    /// </summary>
    public Task SetCompatibilityAsync(
        string compatibility, string? subject = null, CancellationToken cancellation = default) =>
        SendAsync(
            HttpMethod.Put,
            ConfigPath(subject),
            new RegistryMessage { Compatibility = compatibility },
            RegistryJson.Default.RegistryMessage,
            cancellation);

    /// <summary>Closes the connections.</summary>
    public void Dispose() => _requests.Dispose();

    private static string Escape(string subject) => Uri.EscapeDataString(subject);

    private static string ConfigPath(string? subject) => subject is null ? "config" : $"config/{Escape(subject)}";

    private static SchemaRegistryException MissingField(string field) => TransientFailure.Mark(
        new SchemaRegistryException(HttpStatusCode.OK, 0, $"The response of the registry has no {field}."));

    /// <param name="subject">The request's subject, for a response that names none.</param>
    private static Schema SchemaOf(RegistryMessage message, string? subject = null) => new(
        message.SchemaType switch
        {
            null or "AVRO" => SchemaType.Avro,
            "PROTOBUF" => SchemaType.Protobuf,
            "JSON" => SchemaType.Json,
            _ => throw new SchemaRegistryException(
                HttpStatusCode.OK, 0, $"Schemas of type {message.SchemaType} are not supported."),
        },
        message.Schema ?? throw MissingField("schema"))
    {
        References = message.References ?? [],
        ContextPrefix =
            message.References is [_, ..] ? Schemas.SubjectContext.PrefixOf(message.Subject ?? subject) : "",
    };

    private static RegisteredSchema Registered(RegistryMessage message) => new(
        message.Id ?? throw MissingField("id"),
        message.Subject ?? throw MissingField("subject"),
        message.Version ?? throw MissingField("version"),
        SchemaOf(message));

    private Task<RegistryMessage> PostAsync(string path, Schema schema, CancellationToken cancellation = default) =>
        SendAsync(
            HttpMethod.Post,
            path,
            new RegistryMessage
            {
                Schema = schema.Text,
                SchemaType = schema.Type switch
                {
                    SchemaType.Protobuf => "PROTOBUF",
                    SchemaType.Json => "JSON",
                    _ => null,
                },
                References = schema.References.Count > 0 ? schema.References : null,
            },
            RegistryJson.Default.RegistryMessage,
            cancellation);

    private Task<TResponse> SendAsync<TResponse>(
        HttpMethod method,
        string path,
        RegistryMessage? body,
        JsonTypeInfo<TResponse> responseType,
        CancellationToken cancellation) => _requests.SendAsync(method, path, body, responseType, cancellation);

    private Task<RegistryMessage> GetMessageAsync(string path, CancellationToken cancellation = default) =>
        SendAsync(HttpMethod.Get, path, null, RegistryJson.Default.RegistryMessage, cancellation);

    private async Task<Schema> FetchAsync(int id, string? subject)
    {
        try
        {
            string query = subject is null ? "" : $"?subject={Escape(subject)}";
            return SchemaOf(await GetMessageAsync($"schemas/ids/{id}{query}").ConfigureAwait(false), subject);
        }
        catch (SchemaRegistryException error) when (
            subject is not null && error.Status is HttpStatusCode.NotFound or HttpStatusCode.Forbidden)
        {
            // The record was written under another subject, for example to a topic that was copied since.
            return await FetchAsync(id, subject: null).ConfigureAwait(false);
        }
    }
}
