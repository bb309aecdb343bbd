using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Replication;

/// <summary>
/// The state of the other brokers according to the latest metadata. There is one instance per broker, shared by all
/// partitions. From any thread; updated by the mailbox that applies metadata, before the partitions apply the same
/// image.
/// </summary>
public sealed class BrokerStandings(BrokerId self)
{
    /// <summary>
    /// The follower's request does not contain its broker epoch (Fetch before version 15); or the metadata do not, on a
    /// broker in ZooKeeper mode under a KRaft controller.
    /// </summary>
    public const long UnknownEpoch = -1;

    private MetadataImage _image = MetadataImage.Empty;
    private long _confirmedUntil;
    private long _witnessedUntil = MonotonicTime.Never.Ticks;
    private long _acknowledgesAloneUntil = MonotonicTime.Never.Ticks;
    private bool _isLeaving;
    private bool _isStalled;

    public BrokerId Self { get; } = self;

    /// <summary>
    /// <c>replica.lag.time.max.ms</c>: a follower that has not caught up for this time is out of sync.
    /// </summary>
    public TimeSpan LagMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>True on a broker that takes part in a migration, where epochs come from two sources.</summary>
    public bool EpochsMayFall { get; init; }

    public MetadataImage Image
    {
        get => Volatile.Read(ref _image);
        set => Volatile.Write(ref _image, value);
    }

    /// <summary>
    /// Until when the leaderships of this broker count as current. A process that was paused, or is cut off, may have
    /// been replaced without knowing it. Initially nothing is confirmed.
    /// </summary>
    public MonotonicTime ConfirmedUntil
    {
        get => new(Volatile.Read(ref _confirmedUntil));
        set => Volatile.Write(ref _confirmedUntil, value.Ticks);
    }

    /// <summary>Until when this broker cannot have been replaced for its silence (I-58).</summary>
    public MonotonicTime WitnessedUntil
    {
        get => new(Volatile.Read(ref _witnessedUntil));
        set => Volatile.Write(ref _witnessedUntil, value.Ticks);
    }

    /// <summary>Until when records with acks=1 are acknowledged without the followers.</summary>
    public MonotonicTime AcknowledgesAloneUntil
    {
        get => new(Volatile.Read(ref _acknowledgesAloneUntil));
        set => Volatile.Write(ref _acknowledgesAloneUntil, value.Ticks);
    }

    /// <summary>While true, records with acks=1 wait for the followers whatever the time.</summary>
    public bool MayBeReplaced
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>If null, <see cref="AcknowledgesAloneUntil"/> is not set, and appends take the caller's time.</summary>
    public TimeProvider? Time { get; init; }

    /// <summary>
    /// Set before this broker asks for its controlled shutdown: from then on others may lead its partitions before it
    /// knows.
    /// </summary>
    public bool IsLeaving
    {
        get => Volatile.Read(ref _isLeaving);
        set => Volatile.Write(ref _isLeaving, value);
    }

    /// <summary>Null without remote storage. Set before the first partition is opened.</summary>
    public IRemoteReads? RemoteReads { get; set; }

    /// <summary>A disk keeps this broker from following the metadata, so its topics may have been deleted.</summary>
    public bool IsStalled
    {
        get => Volatile.Read(ref _isStalled);
        set => Volatile.Write(ref _isStalled, value);
    }

    /// <summary>
    /// True for a partition that this broker has to give up because of a full or hanging disk. Set before the start.
    /// </summary>
    public Func<Partition, bool> IsYielding { get; set; } = static _ => false;

    /// <summary>For a partition that this broker leads. Set before the start.</summary>
    public Func<TopicIdPartition, PendingChange> PendingChangeOf { get; set; } = static _ => PendingChange.None;

    /// <summary>True for a partition whose followers cannot join the ISR just now. Set before the start.</summary>
    public Func<TopicIdPartition, bool> DelaysJoining { get; set; } = static _ => false;

    /// <summary>False if this broker may have been replaced unawares, for another reason than silence.</summary>
    public bool IsConfirmed(MonotonicTime now) => ConfirmedUntil > now && !IsLeaving && !IsStalled;

    /// <summary>Reads the clock, because the process may have been paused since the current turn began.</summary>
    internal bool AcknowledgesAlone() => !MayBeReplaced
        && AcknowledgesAloneUntil is var until
        && (until == MonotonicTime.Never || Time!.Monotonic < until);

    /// <summary>
    /// Whether a follower may join the in-sync replicas: it is not fenced or shutting down, and the fetching process is
    /// the registered one. An earlier process may have had records that were lost since (KIP-903).
    /// </summary>
    public bool MayBeInSync(BrokerId broker, long brokerEpoch) =>
        Image.TryGetBroker(broker, out BrokerRegistration? registration)
        && registration.IsActive
        && (brokerEpoch == UnknownEpoch || registration.Epoch == brokerEpoch || registration.Epoch == UnknownEpoch);

    /// <summary>True if a replica is in a directory that its broker has reported as failed or lost.</summary>
    public bool IsOffline(TopicIdPartition partition, BrokerId replica)
    {
        MetadataImage image = Image;
        return image.TryGetBroker(replica, out BrokerRegistration? broker)
            && image.FindPartition(partition) is { } state
            && state.Replicas.Contains(replica)
            && !broker.MayBeInSyncFrom(state.DirectoryOf(replica));
    }

    /// <summary>Replaces the rule of <see cref="IsFenced"/> in ZooKeeper mode. Set before the start.</summary>
    public Func<BrokerId, bool>? IsAbsent { get; set; }

    /// <summary>
    /// True for a fenced broker of ours. It gets no records, so that the controller knows what it can have (I-53).
    /// </summary>
    public bool IsFenced(BrokerId replica) => IsAbsent?.Invoke(replica)
        ?? (Image.TryGetBroker(replica, out BrokerRegistration? broker)
            && broker.Fenced
            && broker.Features.GetValueOrDefault(UncleanRecovery.FeatureName).Max > 0);
}
