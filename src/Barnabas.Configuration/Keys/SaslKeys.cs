using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>Authentication by SASL.</summary>
public static class SaslKeys
{
    public static readonly ConfigKey<IReadOnlyList<string>> EnabledMechanisms =
        Key<IReadOnlyList<string>>("sasl.enabled.mechanisms", Names, "GSSAPI", Medium, PerBroker,
            "The mechanisms that are offered: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI.",
            Set(emptyAllowed: true));

    public static readonly ConfigKey<string> InterBrokerMechanism =
        Key<string>("sasl.mechanism.inter.broker.protocol", Text, "GSSAPI", Medium, PerBroker,
            "The mechanism between brokers.");

    public static readonly ConfigKey<string> ControllerMechanism =
        Key<string>("sasl.mechanism.controller.protocol", Text, "GSSAPI", High, Fixed,
            "The mechanism towards controllers.");

    public static readonly ConfigKey<string?> JaasConfig =
        Key<string?>("sasl.jaas.config", Secret, null, Medium, PerBroker,
            "A login module and its options in Java's JAAS format, behind listener.name.NAME.MECHANISM.");

    public static readonly ConfigKey<int> MaxReceiveSize =
        Key<int>("sasl.server.max.receive.size", Int, "524288", Medium, Fixed,
            "The largest message of a login.");

    public static readonly ConfigKey<string?> ServerCallbackHandler =
        Key<string?>("sasl.server.callback.handler.class", Class, null, Medium, Fixed,
            "A Java class that checks logins. Those of Apache Kafka are understood, others are refused.");

    public static readonly ConfigKey<string?> ClientCallbackHandler =
        Key<string?>("sasl.client.callback.handler.class", Class, null, Medium, Fixed,
            "A Java class that answers for a client. Those of Apache Kafka are understood, others are refused.");

    public static readonly ConfigKey<string?> LoginCallbackHandler =
        Key<string?>("sasl.login.callback.handler.class", Class, null, Medium, Fixed,
            "A Java class that fetches credentials. Those of Apache Kafka are understood, others are refused.");

    public static readonly ConfigKey<string?> LoginClass =
        Key<string?>("sasl.login.class", Class, null, Medium, Fixed,
            "A Java class that logs in. Those of Apache Kafka are understood, others are refused.");

    public static readonly ConfigKey<IReadOnlyList<string>> PrincipalToLocalRules =
        Key<IReadOnlyList<string>>("sasl.kerberos.principal.to.local.rules", Names, "DEFAULT", Medium, PerBroker,
            "Rules that turn a Kerberos principal into the name of a user.",
            Set(emptyAllowed: true));

    public static readonly ConfigKey<string?> KerberosServiceName =
        Key<string?>("sasl.kerberos.service.name", Text, null, Medium, PerBroker,
            "The first part of the Kerberos principals of the nodes.");

    public static readonly ConfigKey<string?> OAuthClientId =
        Key<string?>("sasl.oauthbearer.client.credentials.client.id", Text, null, Medium, Fixed,
            "The client id towards the identity provider.");

    public static readonly ConfigKey<string?> OAuthClientSecret =
        Key<string?>("sasl.oauthbearer.client.credentials.client.secret", Secret, null, Medium, Fixed,
            "The secret that belongs to it.");

    public static readonly ConfigKey<int> ClockSkewSeconds =
        Key<int>("sasl.oauthbearer.clock.skew.seconds", Int, "30", Low, Fixed,
            "How far clocks may differ.");

    public static readonly ConfigKey<IReadOnlyList<string>> ExpectedAudience =
        Key<IReadOnlyList<string>>("sasl.oauthbearer.expected.audience", Names, "", High, Fixed,
            "The audiences of which tokens must name one. OAUTHBEARER needs it.",
            Set(emptyAllowed: true));

    public static readonly ConfigKey<string?> ExpectedIssuer =
        Key<string?>("sasl.oauthbearer.expected.issuer", Text, null, High, Fixed,
            "The issuer that tokens must name. OAUTHBEARER needs it.");

    public static readonly ConfigKey<long> JwksRefreshMs =
        Key<long>("sasl.oauthbearer.jwks.endpoint.refresh.ms", Long, "3600000", Low, Fixed,
            "How often the provider's keys are fetched.");

    public static readonly ConfigKey<long> JwksBackoffMs =
        Key<long>("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", Long, "100", Low, Fixed,
            "The first pause between attempts to fetch them.");

    public static readonly ConfigKey<long> JwksBackoffMaxMs =
        Key<long>("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", Long, "10000", Low, Fixed,
            "The longest such pause.");

    public static readonly ConfigKey<string?> JwksUrl =
        Key<string?>("sasl.oauthbearer.jwks.endpoint.url", Text, null, Medium, Fixed,
            "Where the provider's keys are: an https, http or file URL. OAUTHBEARER needs it.");

    public static readonly ConfigKey<string?> JwtRetriever =
        Key<string?>(
            "sasl.oauthbearer.jwt.retriever.class",
            Class,
            "org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever",
            Medium,
            Fixed,
            "A Java class that fetches tokens. Those for client credentials and for files are understood.");

    public static readonly ConfigKey<string?> JwtValidator =
        Key<string?>(
            "sasl.oauthbearer.jwt.validator.class",
            Class,
            "org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator",
            Medium,
            Fixed,
            "A Java class that checks tokens. Those of Apache Kafka's brokers are understood, others are refused.");

    public static readonly ConfigKey<string?> OAuthScope =
        Key<string?>("sasl.oauthbearer.scope", Text, null, Medium, Fixed,
            "The scope asked for in a token.");

    public static readonly ConfigKey<string> ScopeClaim =
        Key<string>("sasl.oauthbearer.scope.claim.name", Text, "scope", Low, Fixed,
            "The claim that holds the scope. A token with an empty or repeated scope is refused.");

    public static readonly ConfigKey<string> SubjectClaim =
        Key<string>("sasl.oauthbearer.sub.claim.name", Text, "sub", Low, Fixed,
            "The claim that holds the name of the user; a nested one as a path with dots.");

    public static readonly ConfigKey<string?> TokenEndpointUrl =
        Key<string?>("sasl.oauthbearer.token.endpoint.url", Text, null, Medium, Fixed,
            "Where this node gets the tokens for other nodes: an https, http or file URL.");

    public static readonly ConfigKey<int> FailedAuthenticationDelayMs =
        Key<int>("connection.failed.authentication.delay.ms", Int, "100", Low, Fixed,
            "How long the answer to a failed login is held back.",
            AtLeast(0));

    public static readonly ConfigKey<long> MaxReauthMs =
        Key<long>("connections.max.reauth.ms", Long, "0", Medium, Fixed,
            "How long a login lasts before the client must repeat it. 0: until its token expires, or for ever.");

    public static readonly ConfigKey<IReadOnlyList<string>> ReservedUsers =
        Key<IReadOnlyList<string>>("barnabas.sasl.reserved.users", Names, "", Low, Fixed,
            "Users that can log in only with PLAIN or a certificate, so that no SCRAM user, token or Kerberos " +
            "principal of the same name gets their rights.");

    public static readonly ConfigKey<int> LoginTimeoutMs =
        Key<int>("barnabas.sasl.login.timeout.ms", Int, "15000", Low, Fixed,
            "How long a connection may take to log in.",
            AtLeast(1));

    public static readonly ConfigKey<string> GroupsClaim =
        Key<string>("barnabas.sasl.oauthbearer.groups.claim.name", Text, "", Medium, Fixed,
            "The claim that holds the groups of the user, which ACLs name as Group:NAME; a nested one as a path " +
            "with dots. Empty: users have no groups.");

    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
    [
        EnabledMechanisms,
        InterBrokerMechanism,
        ControllerMechanism,
        JaasConfig,
        MaxReceiveSize,
        ServerCallbackHandler,
        ClientCallbackHandler,
        LoginCallbackHandler,
        LoginClass,
        PrincipalToLocalRules,
        KerberosServiceName,
        OAuthClientId,
        OAuthClientSecret,
        ClockSkewSeconds,
        ExpectedAudience,
        ExpectedIssuer,
        JwksRefreshMs,
        JwksBackoffMs,
        JwksBackoffMaxMs,
        JwksUrl,
        JwtRetriever,
        JwtValidator,
        OAuthScope,
        ScopeClaim,
        SubjectClaim,
        TokenEndpointUrl,
        FailedAuthenticationDelayMs,
        MaxReauthMs,
        LoginTimeoutMs,
        GroupsClaim,
        ReservedUsers,
    ];

    /// <summary>The keys that are known and checked, and have no effect yet.</summary>
    internal static IReadOnlyList<ConfigKey> WithoutEffect { get; } =
    [
        Row("sasl.login.connect.timeout.ms", Int, null, Low, Fixed,
            "How long connecting to an identity provider may take."),
        Row("sasl.login.read.timeout.ms", Int, null, Low, Fixed,
            "How long reading from an identity provider may take."),
        Row("sasl.login.refresh.buffer.seconds", Short, "300", Medium, PerBroker,
            "How long before its end a credential is renewed at the latest."),
        Row("sasl.login.refresh.min.period.seconds", Short, "60", Medium, PerBroker,
            "How long a credential is kept at least."),
        Row("sasl.login.refresh.window.factor", Real, "0.8", Medium, PerBroker,
            "After which part of its life a credential is renewed."),
        Row("sasl.login.refresh.window.jitter", Real, "0.05", Medium, PerBroker,
            "The most random time added to that."),
        Row("sasl.login.retry.backoff.ms", Long, "100", Low, Fixed,
            "The first pause between attempts to reach an identity provider."),
        Row("sasl.login.retry.backoff.max.ms", Long, "10000", Low, Fixed,
            "The longest such pause."),
        Row("sasl.kerberos.kinit.cmd", Text, "/usr/bin/kinit", Medium, PerBroker,
            "The path of kinit."),
        Row("sasl.kerberos.min.time.before.relogin", Long, "60000", Medium, PerBroker,
            "How long a Kerberos login waits before it is renewed."),
        Row("sasl.kerberos.ticket.renew.jitter", Real, "0.05", Medium, PerBroker,
            "The random part of the time of renewal."),
        Row("sasl.kerberos.ticket.renew.window.factor", Real, "0.8", Medium, PerBroker,
            "After which part of its life a ticket is renewed."),
        Row("sasl.oauthbearer.allow.unverified.audience", Bool, "false", Medium, Fixed,
            "Whether Kafka skips the check of the audience. Barnabas always checks it."),
        Row("sasl.oauthbearer.allow.unverified.issuer", Bool, "false", Medium, Fixed,
            "Whether Kafka skips the check of the issuer. Barnabas always checks it."),
        Row("sasl.oauthbearer.assertion.algorithm", Text, "RS256", Medium, Fixed,
            "The algorithm that signs assertions.",
            AnyCase("ES256", "RS256")),
        Row("sasl.oauthbearer.assertion.claim.aud", Text, null, Medium, Fixed,
            "The audience in an assertion."),
        Row("sasl.oauthbearer.assertion.claim.exp.seconds", Int, "300", Low, Fixed,
            "How long an assertion is valid.",
            Between(0, 86400)),
        Row("sasl.oauthbearer.assertion.claim.iss", Text, null, Medium, Fixed,
            "The issuer in an assertion."),
        Row("sasl.oauthbearer.assertion.claim.jti.include", Bool, "false", Medium, Fixed,
            "Whether an assertion carries a unique id."),
        Row("sasl.oauthbearer.assertion.claim.nbf.seconds", Int, "60", Low, Fixed,
            "How far before now an assertion begins to be valid.",
            Between(0, 3600)),
        Row("sasl.oauthbearer.assertion.claim.sub", Text, null, Medium, Fixed,
            "The subject in an assertion."),
        Row("sasl.oauthbearer.assertion.file", Text, null, Medium, Fixed,
            "A file with a ready assertion."),
        Row("sasl.oauthbearer.assertion.private.key.file", Text, null, Medium, Fixed,
            "The file with the key that signs assertions."),
        Row("sasl.oauthbearer.assertion.private.key.passphrase", Secret, null, Medium, Fixed,
            "The password of that key."),
        Row("sasl.oauthbearer.assertion.template.file", Text, null, Medium, Fixed,
            "A file with further contents of assertions."),
    ];
}
