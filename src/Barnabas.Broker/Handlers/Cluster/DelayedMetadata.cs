using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// Holds a Metadata request while a starting broker has no brokers to list, because librdkafka can hang after such a
/// response. Apache Kafka answers nothing before it is unfenced.
/// </summary>
/// <param name="respond">Called on the mailbox of the request.</param>
internal sealed class DelayedMetadata(ClusterView cluster, Request request, Action<MetadataImage> respond) : TimerItem
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    /// <summary>Short enough for <c>cluster health</c> to examine a broker that stays fenced.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);

    /// <param name="image">The one to respond with if not.</param>
    public static bool IsNeeded(ClusterView cluster, out MetadataImage image)
    {
        // Read first: it is cleared after the image that unfences the broker was published.
        bool isStarting = cluster.IsStarting;
        image = cluster.Image;
        return isStarting && image.Brokers.Values.All(static broker => broker.Fenced);
    }

    public void Start()
    {
        request.StopsReading = true;
        request.Workspace.Reactor.Post(new ActionItem(Fire));
    }

    public override void Fire()
    {
        IMailbox reactor = request.Workspace.Reactor;
        if (IsNeeded(cluster, out MetadataImage image)
            && reactor.Now - request.ReceivedAt < WaitMax
            && !request.Connection.IsClosed)
        {
            reactor.Arm(this, Interval);
        }
        else
        {
            request.Mailbox.Post(new ActionItem(() => Respond(image)));
        }
    }

    private void Respond(MetadataImage image)
    {
        try
        {
            respond(image);
        }
        catch
        {
            request.Abort();
            throw;
        }
    }
}
