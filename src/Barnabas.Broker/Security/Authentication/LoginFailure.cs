using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>Why a login has failed, for the operator.</summary>
/// <param name="Cause">
/// Contains only text that has been verified, such as the name of a user that exists: an unknown name may be a password
/// in the wrong field.
/// </param>
/// <param name="Remedy">A sentence without its full stop.</param>
internal sealed record LoginFailure(string Cause, string Remedy)
{
    public static LoginFailure Malformed { get; } = new(
        "a message of the client is malformed", "Check the client's sasl.mechanism and its credentials");

    /// <summary>The error message for the client; null for a generic one that reveals nothing.</summary>
    public string? ForClient { get; init; }

    /// <summary>
    /// The credentials may be right. The connection is closed without an error, because clients give up after one.
    /// </summary>
    public bool IsRetriable { get; init; }

    public static string Quote(string? text) => $"'{SaslText.Printable(text)}'";
}
