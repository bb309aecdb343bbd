using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>
/// Where records can be written: false where a broker has reported a full or hanging disk (I-54), or is silent (I-57).
/// </summary>
internal static class Writability
{
    /// <summary>True if the broker has a directory for a new replica.</summary>
    public static bool OfBroker(ControllerStep step, BrokerId broker) =>
        OfDirectory(step, broker, DirectoryId.Unassigned);

    public static bool OfReplica(ControllerStep step, BrokerId broker, TopicIdPartition id, Uuid directory) =>
        SessionOf(step, broker) is not { } session
        || ((!session.IsSilent || OffsetsTakeover.MustWait(step.Image, broker, id))
            && IsDiskWritable(step, broker, session, directory)
            && session.UnwritableReplicas?.Contains(id) != true);

    /// <param name="directory">One that the broker has not registered stands for any of its directories.</param>
    public static bool OfDirectory(ControllerStep step, BrokerId broker, Uuid directory) =>
        SessionOf(step, broker) is not { } session
        || (!session.IsSilent && IsDiskWritable(step, broker, session, directory));

    private static bool IsDiskWritable(ControllerStep step, BrokerId broker, BrokerSession session, Uuid directory)
    {
        if (session.UnwritableDirectories is not { Count: > 0 } unwritable)
        {
            return !session.IsUnwritable;
        }

        BrokerRegistration registration = step.Image.Brokers[broker];
        return registration.LogDirectories.Contains(directory)
            ? !unwritable.Contains(directory)
            : registration.LogDirectories.Except(unwritable).Any();
    }

    private static BrokerSession? SessionOf(ControllerStep step, BrokerId broker) =>
        step.Image.TryGetBroker(broker, out BrokerRegistration? registration)
            ? step.Sessions.Find(broker, registration.Epoch)
            : null;
}
