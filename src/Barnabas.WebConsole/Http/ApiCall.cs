using Barnabas.Client;
using Microsoft.AspNetCore.Http;

namespace Barnabas.WebConsole;

/// <summary>A request that has passed the checks, with the session in whose name it runs.</summary>
internal sealed class ApiCall(HttpContext context, UserSession session, JsonBody body, CancellationToken cancellation)
{
    public Query Query => new(context.Request.Query);

    public JsonBody Body => body;

    public HttpResponse Response => context.Response;

    public UserSession Session => session;

    public KafkaAdmin Admin => session.Admin;

    /// <summary>Fires when the browser leaves, the session ends, or the time of the route is over.</summary>
    public CancellationToken Cancellation => cancellation;

    /// <summary>What the request changes, for the log; null if it changes nothing.</summary>
    public string? Subject { get; private set; }

    /// <summary>Declares what is about to be changed, and returns that name.</summary>
    public string Changes(string subject)
    {
        const int LoggedMax = 500;
        Subject = subject.Length <= LoggedMax ? subject : $"{subject[..LoggedMax]}...";
        return subject;
    }

    /// <summary>
    /// As <see cref="Changes"/>, for what cannot be undone: the user must have typed the name [I-125].
    /// </summary>
    public string Destroys(string name) => body.OptionalText("confirm") == name
        ? Changes(name)
        : throw new ApiException(ApiError.Confirmation, $"Type \"{name}\" to confirm.");
}
