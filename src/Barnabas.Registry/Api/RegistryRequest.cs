using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Registry;

/// <summary>An HTTP request of an authenticated client.</summary>
public sealed class RegistryRequest
{
    public const int BodyBytesMax = 4 << 20;

    private readonly string[] _query;

    /// <param name="target">Path and query as they were sent, because a subject may contain an escaped slash.</param>
    public RegistryRequest(string method, string target, byte[] body, AccessCheck isAllowed)
    {
        (Method, Body, IsAllowed) = (method, body, isAllowed);
        int query = target.IndexOf('?');
        _query = query < 0 ? [] : target[(query + 1)..].Split('&');
        Path = (query < 0 ? target : target[..query]).Trim('/').Split('/');
        Path = target.Contains('%') ? Array.ConvertAll(Path, Uri.UnescapeDataString) : Path;
        if (Path is ["contexts", var context, _, ..])
        {
            context = context.Trim(':');
            (Context, Path) = (context.StartsWith('.') ? context : $".{context}", Path[2..]);
        }
    }

    /// <inheritdoc cref="Broker.GatewayUser.IsAllowed"/>
    public delegate bool AccessCheck(Permission permission, string resource, ApiKey? loggedAs);

    /// <summary>The sender, for the log.</summary>
    public string Client { get; init; } = "";

    internal string Method { get; }

    internal string[] Path { get; }

    /// <summary>The context from the prefix <c>/contexts/NAME</c>; null if there is none.</summary>
    internal string? Context { get; }

    internal byte[] Body { get; }

    internal AccessCheck IsAllowed { get; }

    internal Subject SubjectOf(string text) => Subject.Parse(text, Context ?? Subject.DefaultContext);

    internal IEnumerable<string> Parameters(string name) => _query
        .Where(pair => pair.IndexOf('=') == name.Length && pair.StartsWith(name, StringComparison.Ordinal))
        .Select(pair => Uri.UnescapeDataString(pair[(name.Length + 1)..].Replace('+', ' ')));

    internal string? Parameter(string name) => _query is [] ? null : Parameters(name).FirstOrDefault();

    internal bool Flag(string name) => "true".Equals(Parameter(name), StringComparison.OrdinalIgnoreCase);

    /// <summary>Applies <c>offset</c> and <c>limit</c>.</summary>
    internal IEnumerable<T> Page<T>(IEnumerable<T> items) =>
        items.Skip(Integer("offset")).Take(Integer("limit") is > 0 and var limit ? limit : int.MaxValue);

    /// <summary>0 if it is missing.</summary>
    internal int Integer(string name) => int.TryParse(Parameter(name) ?? "0", out int number)
        ? number
        : throw new RegistryException(RegistryError.BadRequest, $"The parameter {name} must be an integer.");
}
