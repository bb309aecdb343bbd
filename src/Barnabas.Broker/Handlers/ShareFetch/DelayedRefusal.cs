using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>An error that is sent late, because the client will ask again at once.</summary>
internal sealed class DelayedRefusal(Request request, IApiMessage refusal) : TimerItem, IParkedRequest
{
    public static void Start(Request request, IApiMessage refusal, TimeSpan delay)
    {
        DelayedRefusal delayed = new(request, refusal);
        request.Parked = delayed;
        request.Mailbox.Arm(delayed, delay);
    }

    public override void Fire()
    {
        request.Parked = null;
        request.Reply(refusal);
    }

    public void Cancel()
    {
        request.Mailbox.Disarm(this);
        request.Parked = null;
        request.EndWithoutReply();
    }
}
