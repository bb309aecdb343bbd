namespace Barnabas.Configuration;

public sealed partial record QuorumSettings
{
    [Obsolete("Use DeathDetectionEnabled.")]
    public bool NoticesDeath { get => DeathDetectionEnabled; init => DeathDetectionEnabled = value; }

    [Obsolete("Use RegistrationTimeout.")]
    public TimeSpan RegistrationPatience { get => RegistrationTimeout; init => RegistrationTimeout = value; }
}
