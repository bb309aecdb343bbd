using System.Net;

using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Everything that a broker takes from the cluster's controllers: metadata, the execution of commands, and its
/// registration. No part of the broker knows how they are obtained.
/// </summary>
internal interface IMetadataSource
{
    /// <summary>The mailbox of the subscribers and of other work that must see metadata in order. May block.</summary>
    IMailbox Mailbox { get; }

    /// <summary>The latest image that the subscribers have applied. From any thread.</summary>
    MetadataImage Image { get; }

    /// <summary>The latest committed image. The subscribers may be far behind it. From any thread.</summary>
    MetadataImage CommittedImage { get; }

    /// <summary>
    /// <see cref="CommittedImage"/>, if it is read afterwards, contains everything that was committed before this time.
    /// Null until this node has caught up. From any thread.
    /// </summary>
    MonotonicTime? CommittedAsOf { get; }

    /// <summary><see cref="CommittedImage"/> while it is ahead of <see cref="Image"/>. From any thread.</summary>
    MetadataImage? PendingImage => null;

    /// <summary>
    /// When <see cref="CommittedImage"/> last had everything that the controller reported as committed. Null before
    /// that, and if the source cannot tell. From any thread.
    /// </summary>
    MonotonicTime? CaughtUpAt => null;

    /// <summary>
    /// True while the controller is kept waiting with updates that <see cref="PendingImage"/> cannot show. From any
    /// thread.
    /// </summary>
    bool HasOverdueUpdates => false;

    /// <summary>The same for changes that ZooKeeper announces, such as those of configurations.</summary>
    bool HasOverdueNotices => false;

    /// <summary>Whether <see cref="CommittedImage"/> is up to date. From any thread.</summary>
    MetadataFreshness Freshness => MetadataFreshness.Unknown;

    /// <summary>The level of the feature kraft.version, which is not part of the image. From any thread.</summary>
    short KRaftVersion { get; }

    /// <summary>Sends commands to the active controller.</summary>
    IControllerChannel Controller { get; }

    /// <summary>Before <see cref="Start"/>, or on the mailbox.</summary>
    void Subscribe(IMetadataSubscriber subscriber);

    /// <summary>
    /// Calls back, on any thread, when the threads that fetch and apply metadata have run: with false if a full disk
    /// keeps committed metadata from this node. From any thread.
    /// </summary>
    void CheckFollowing(Action<bool> done);

    /// <summary>
    /// The number of partitions of a coordinator's topic while the node starts; null if there is no such topic.
    /// </summary>
    int? PartitionCountOf(string name) =>
        Image.Topics.TryGet(name, out TopicImage? topic) ? topic.PartitionLimit : null;

    /// <summary>Begins to follow the metadata.</summary>
    /// <param name="whenCaughtUp">
    /// Called once, on the mailbox, when everything that was committed at the start has been applied. Until then a
    /// topic that is missing in the image may exist.
    /// </param>
    void Start(Action whenCaughtUp);

    /// <summary>
    /// Prepares the registration of this node's broker, whose logs and listeners are open. On the mailbox; blocks.
    /// </summary>
    /// <param name="endpoints">The open listeners with their actual ports.</param>
    IBrokerRegistration CreateRegistration(
        IReadOnlyList<(string Name, IPEndPoint Local)> endpoints, IRegistrationListener listener);

    /// <summary>
    /// The controller has changed the in-sync replicas as this leader proposed. A source whose metadata will show that
    /// anyway does nothing. From any thread.
    /// </summary>
    void OnIsrAccepted(TopicPartition partition, AlterPartitionResponse.PartitionData state)
    {
    }

    /// <summary>
    /// Commands fail from now on. <paramref name="whenStopped"/> runs on the mailbox when the disk is not accessed any
    /// more.
    /// </summary>
    void Stop(Action whenStopped);
}
