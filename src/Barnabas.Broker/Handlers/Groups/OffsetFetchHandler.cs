using Barnabas.Coordination;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// OffsetFetch (9): the committed offsets of groups. From version 7 a client can require that no transaction on them is
/// open (KIP-447), version 8 supports several groups per request (KIP-709), version 10 names topics by id (KIP-848).
/// </summary>
internal sealed class OffsetFetchHandler(GroupCoordinator groups) : MessageHandler<OffsetFetchRequest>
{
    public override ApiKey Api => ApiKey.OffsetFetch;

    protected override AccessRule<OffsetFetchRequest> Requires => OffsetFetchAccess.Rule;

    protected override bool IsLong(short version, OffsetFetchRequest message) => true;

    protected override void Handle(Request request, OffsetFetchRequest message)
    {
        RepeatedNames.Limit(message.Groups, static group => group.GroupId);
        groups.FetchOffsets(message, GroupContext.Of(request), request);
    }
}
