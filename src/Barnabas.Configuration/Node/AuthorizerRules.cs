namespace Barnabas.Configuration;

/// <summary>Checks the settings of the authorizer.</summary>
internal static class AuthorizerRules
{
    /// <summary>Begins the keys for a connection to ZooKeeper that Apache Kafka's authorizer has of its own.</summary>
    public const string ZooKeeperPrefix = "authorizer.zookeeper.";

    private const string SeparateEnsemble = ZooKeeperPrefix + "url";

    public static void CheckValues(NodeSource source, ConfigValues values)
    {
        string name = AuthorizerKeys.ClassName.In(values);
        if (name.Length == 0)
        {
            NoteUnusedKeys(source);
            return;
        }

        if (name is not (AuthorizerKeys.StandardAuthorizer or AuthorizerKeys.AclAuthorizer))
        {
            source.Refuse(
                AuthorizerKeys.ClassName,
                $"{AuthorizerKeys.ClassName.Name}={name}: Java plug-ins are not loaded, and without this one every "
                + $"client could do everything, allowed: {AuthorizerKeys.StandardAuthorizer}, "
                + AuthorizerKeys.AclAuthorizer);
        }

        CheckSuperUsers(source, values);
        CheckSeparateTls(source);
        if (source.Entries.TryGetValue(SeparateEnsemble, out PropertyEntry ensemble)
            && ensemble.Value != source.Entries.GetValueOrDefault("zookeeper.connect").Value)
        {
            source.Refuse(
                SeparateEnsemble,
                $"{SeparateEnsemble}: ACLs are read only from where the cluster keeps its other metadata. Create them "
                + "there and remove this key.");
        }
    }

    public static void CheckListeners(NodeSource source, ConfigValues values, NodeListeners listeners)
    {
        string[] known = [.. listeners.All.Select(static endpoint => endpoint.Name).Union(listeners.ControllerNames)];
        foreach (string name in AuthorizerKeys.EarlyStartListeners.In(values) ?? [])
        {
            if (!known.Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                source.Refuse(
                    AuthorizerKeys.EarlyStartListeners,
                    $"{AuthorizerKeys.EarlyStartListeners.Name} contains {name}, which is not a listener of this "
                    + $"node, allowed: {string.Join(", ", known)}");
            }
        }
    }

    private static void CheckSeparateTls(NodeSource source)
    {
        foreach ((string name, PropertyEntry entry) in source.Entries)
        {
            if (name.StartsWith(ZooKeeperPrefix + "ssl.", StringComparison.Ordinal)
                && source.Entries.ContainsKey("zookeeper.connect")
                && name["authorizer.".Length..] is var shared
                && entry.Value != (source.Entries.GetValueOrDefault(shared).Value ?? DefaultOf(shared))
                && !entry.Value.Trim().Equals("false", StringComparison.OrdinalIgnoreCase))
            {
                source.Refuse(name, $"{name}: ACLs use the node's only connection to ZooKeeper. Set {shared} instead.");
            }
        }
    }

    private static string? DefaultOf(string name) => Array.Find(
        [ZooKeeperTlsKeys.Protocol, ZooKeeperTlsKeys.EndpointIdentification], key => key.Name == name)
        ?.In(ConfigValues.Defaults);

    private static void CheckSuperUsers(NodeSource source, ConfigValues values)
    {
        ConfigKey<string> key = AuthorizerKeys.SuperUsers;
        foreach (string principal in AuthorizerSettings.SplitPrincipals(key.In(values)))
        {
            if (!principal.Contains(':', StringComparison.Ordinal))
            {
                source.Refuse(key, $"{key.Name} contains {principal}, which has no type: write User:{principal}");
            }
            else if (principal.IndexOf("User:", 1, StringComparison.Ordinal) > 0)
            {
                source.Note(key.Name, $"{key.Name}: '{principal}' is one principal. Separate several by semicolons");
            }
        }
    }

    /// <summary>An operator who sets these keys assumes that there is an authorizer.</summary>
    private static void NoteUnusedKeys(NodeSource source)
    {
        ConfigKey[] keys =
        [
            AuthorizerKeys.SuperUsers, AuthorizerKeys.AllowEveryoneIfNoAclFound, AuthorizerKeys.Mode,
            AuthorizerKeys.AuditEnable,
        ];
        foreach (ConfigKey key in keys.Where(source.Has))
        {
            source.Note(
                key.Name,
                $"{key.Name} has no effect without {AuthorizerKeys.ClassName.Name}: every client may do everything");
        }
    }
}
