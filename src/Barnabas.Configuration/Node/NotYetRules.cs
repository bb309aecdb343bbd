namespace Barnabas.Configuration;

/// <summary>
/// Refuses settings that Barnabas does not support yet if ignoring them would be dangerous or pointless. Other keys
/// without effect are only listed at startup.
/// </summary>
internal static class NotYetRules
{
    /// <summary>Java classes that restrict access: ignoring one would allow what it forbids.</summary>
    private static readonly string[] GuardingPlugIns =
    [
        "alter.config.policy.class.name",
        "create.topic.policy.class.name",
        "client.quota.callback.class",
        "principal.builder.class",
    ];

    private static readonly string[] Assignors = ["uniform", "range"];

    public static void CheckValues(NodeSource source, ConfigValues values)
    {
        BackupKeys.Check(source, values);
        if (TieringKeys.Enable.In(values))
        {
            TieringSettings.Check(source, values);
            RefuseUnlessDefault(
                source, values, "remote.log.metadata.manager.class.name", "Java plug-ins are not loaded");
        }

        foreach (string name in GuardingPlugIns)
        {
            RefuseUnlessDefault(
                source,
                values,
                name,
                "Java plug-ins are not loaded, and starting without this one could allow what it forbids");
        }

        foreach (string assignor in GroupSettings.AssignorsIn(values).Except(Assignors))
        {
            source.Refuse(
                ConsumerGroupKeys.Assignors,
                $"{ConsumerGroupKeys.Assignors.Name} contains {assignor}, but Java plug-ins are not loaded, allowed: "
                + string.Join(", ", Assignors));
        }
    }

    private static void RefuseUnlessDefault(NodeSource source, ConfigValues values, string name, string reason)
    {
        ConfigKey? key = ConfigTables.Broker.Find(name);
        Invariant.That(key is not null);
        string? text = key.Print(values[key]);
        if (text != key.Print(key.Default))
        {
            source.Refuse(key, $"{name}={text}: {reason}");
        }
    }
}
