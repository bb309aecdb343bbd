using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Handles the requests of one API. One instance serves all reactors; memory per reactor is available through
/// <see cref="ReactorWorkspace.Scratch{T}"/>. Runs on the connection's reactor and must not block.
/// </summary>
internal abstract class RequestHandler
{
    /// <summary>
    /// A request about more partitions is not handled in one turn of a reactor, nor of the coordinators: each takes one
    /// to three microseconds.
    /// </summary>
    public const int PartitionsOfTurnMax = 1024;

    public abstract ApiKey Api { get; }

    /// <summary>The permissions that its requests need.</summary>
    public abstract AccessRule Access { get; }

    /// <summary>The lowest supported version.</summary>
    public virtual short LowestVersion => ApiKeys.Get(Api).LowestVersion;

    /// <summary>The highest supported version; unstable versions are not served.</summary>
    public virtual short HighestVersion => ApiKeys.Get(Api).HighestStableVersion;

    /// <summary>
    /// Handles a request whose body starts at <paramref name="bodyStart"/> in <paramref name="frame"/>. The frame is
    /// valid until the call returns, and may be modified. Returns false if the body is malformed: the connection is
    /// then closed.
    /// </summary>
    public abstract bool Handle(Request request, Span<byte> frame, int bodyStart);

    /// <summary>Handles a request again, on the mailbox for bulk requests.</summary>
    protected void HandleInBulk(Request request, int frameBytes, int bodyStart) =>
        HandleDetached(request, frameBytes, isBulk: true, frame => Handle(request, frame, bodyStart));

    /// <summary>
    /// Gives the frame of a request a buffer of its own and lets <paramref name="handle"/> continue with it on another
    /// mailbox.
    /// </summary>
    /// <param name="isBulk">See <see cref="Request.HandleBulk"/>; otherwise <see cref="Request.HandleLong"/>.</param>
    protected static void HandleDetached(Request request, int frameBytes, bool isBulk, DetachedHandler handle)
    {
        if (!request.Connection.TryDetachFrame(frameBytes, out BufferLease buffer, out int start))
        {
            return;
        }

        if (isBulk)
        {
            request.HandleBulk(Continue);
        }
        else
        {
            request.HandleLong(Continue);
        }

        bool Continue()
        {
            try
            {
                return handle(buffer.Span.Slice(start, frameBytes));
            }
            finally
            {
                buffer.Return();
            }
        }
    }

    /// <summary>Returns false if the request is malformed. The frame is valid until it returns.</summary>
    protected delegate bool DetachedHandler(Span<byte> frame);
}
