namespace Barnabas.Configuration;

/// <summary>How a broker in ZooKeeper mode, or a controller that migrates, uses the ensemble.</summary>
public sealed record ZooKeeperSettings
{
    /// <summary>The servers and the chroot, as written.</summary>
    public required string Connect { get; init; }

    public required TimeSpan SessionTimeout { get; init; }

    public required TimeSpan ConnectionTimeout { get; init; }

    public required bool IsMigrationEnabled { get; init; }

    /// <summary>The name of a metadata version from 3.3 to 3.9, such as <c>3.6</c> or <c>3.6-IV1</c>.</summary>
    public required string ProtocolVersion { get; init; }

    /// <summary>Null if the controller uses the listener for replication.</summary>
    public required string? ControlPlaneListenerName { get; init; }

    public required int ReservedBrokerIdMax { get; init; }

    public static ZooKeeperSettings From(ConfigValues values) => new()
    {
        Connect = ZooKeeperKeys.Connect.In(values) ?? "",
        SessionTimeout = Durations.OfMilliseconds(ZooKeeperKeys.SessionTimeoutMs.In(values)),
        ConnectionTimeout = Durations.OfMilliseconds(
            ZooKeeperKeys.ConnectionTimeoutMs.In(values) ?? ZooKeeperKeys.SessionTimeoutMs.In(values)),
        IsMigrationEnabled = ZooKeeperKeys.MigrationEnable.In(values),
        ProtocolVersion = ProtocolVersions.Normalize(ZooKeeperKeys.InterBrokerProtocolVersion.In(values)),
        ControlPlaneListenerName = ZooKeeperKeys.ControlPlaneListenerName.In(values)?.ToUpperInvariant(),
        ReservedBrokerIdMax = ZooKeeperKeys.ReservedBrokerMaxId.In(values),
    };
}
