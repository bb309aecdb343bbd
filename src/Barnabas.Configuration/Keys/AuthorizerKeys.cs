using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>
/// Authorization. In Apache Kafka <c>super.users</c> and <c>allow.everyone.if.no.acl.found</c> are keys of the
/// authorizer, and not in the broker's table.
/// </summary>
public static class AuthorizerKeys
{
    public const string StandardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    /// <summary>The class of Kafka 3.9 with ZooKeeper, which makes the same decisions.</summary>
    public const string AclAuthorizer = "kafka.security.authorizer.AclAuthorizer";

    public static readonly ConfigKey<string> ClassName =
        Key<string>("authorizer.class.name", Text, "", Low, Fixed,
            $"{StandardAuthorizer} or {AclAuthorizer}: requests are checked against the ACLs. Empty: everybody may " +
            "do everything.",
            NotNull);

    public static readonly ConfigKey<string> SuperUsers =
        Key<string>("super.users", Text, "", Medium, Fixed,
            "The principals that may do everything, separated by semicolons: User:admin;Group:operators. The " +
            "principals of the nodes belong here.");

    public static readonly ConfigKey<bool> AllowEveryoneIfNoAclFound =
        Key<bool>("allow.everyone.if.no.acl.found", Bool, "false", Medium, Fixed,
            "Whether everybody may use a resource that has no ACLs.");

    public static readonly ConfigKey<IReadOnlyList<string>?> EarlyStartListeners =
        Key<IReadOnlyList<string>?>("early.start.listeners", Names, null, High, Fixed,
            "The listeners that serve super users before the ACLs are loaded. By default those of the controller.",
            Set(emptyAllowed: true));

    public static readonly ConfigKey<string> Mode =
        Key<string>("barnabas.authorizer.mode", Text, "enforce", Medium, Fixed,
            "enforce: what the ACLs do not allow is denied. log: it is logged and allowed, to find the ACLs that a " +
            "running cluster needs.",
            OneOf("enforce", "log"));

    public static readonly ConfigKey<bool> AuditEnable =
        Key<bool>("barnabas.authorizer.audit.enable", Bool, "false", Medium, Fixed,
            "Whether every decision of the authorizer is logged. Otherwise only denials are, each once a minute.");

    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
        [ClassName, SuperUsers, AllowEveryoneIfNoAclFound, EarlyStartListeners, Mode, AuditEnable];
}
