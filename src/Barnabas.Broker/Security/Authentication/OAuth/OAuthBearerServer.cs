using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>The server side of OAUTHBEARER (RFC 7628). Extensions are ignored, as by Kafka's validator.</summary>
internal sealed class OAuthBearerServer(JwtValidator validator) : ISaslServer
{
    private const string Rejection = """{"status":"invalid_token"}""";
    private const string Field = "auth=";
    private const string Scheme = "Bearer ";

    private LoginFailure? _failure;

    public bool IsSlow => _failure is null;

    public SaslOutcome Evaluate(byte[] message)
    {
        if (_failure is not null)
        {
            // The client has confirmed the rejection. It gets no second try on this connection.
            return SaslOutcome.Fail(_failure);
        }

        if (SaslText.Decode(message) is not { } text
            || !SaslText.TryReadHeader(text, out string actsFor, out int length)
            || TokenIn(text.AsSpan(length)) is not { } token)
        {
            return SaslOutcome.Malformed();
        }

        SaslOutcome outcome = validator.Validate(token);
        if (outcome.Failure is { IsRetriable: false } failure)
        {
            _failure = failure with { ForClient = Rejection };
            return SaslOutcome.Fail(_failure, System.Text.Encoding.UTF8.GetBytes(Rejection));
        }

        return outcome.Principal is { } principal && actsFor.Length > 0 && actsFor != principal.Name
            ? SaslOutcome.Impersonation(principal.Name)
            : outcome;
    }

    private static string? TokenIn(ReadOnlySpan<char> fields)
    {
        const char Separator = OAuthBearerClient.Separator;
        if (fields is not [Separator, .., Separator, Separator])
        {
            return null;
        }

        foreach (Range range in fields.Split(Separator))
        {
            if (fields[range].StartsWith(Field))
            {
                ReadOnlySpan<char> value = fields[range][Field.Length..];
                return value.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
                    ? value[Scheme.Length..].TrimStart(' ').ToString()
                    : null;
            }
        }

        return null;
    }
}
