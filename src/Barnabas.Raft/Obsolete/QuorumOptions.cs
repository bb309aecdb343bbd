namespace Barnabas.Raft;

public sealed partial record QuorumOptions
{
    [Obsolete("Use DeathDetectionEnabled.")]
    public bool NoticesDeath { get => DeathDetectionEnabled; init => DeathDetectionEnabled = value; }
}
