using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary><c>/controller</c>: ephemeral for a broker, persistent for a KRaft controller in a migration.</summary>
public sealed record ControllerZnode(BrokerId Broker, long TimestampMs, int KRaftControllerEpoch = -1)
{
    public bool IsKRaft => KRaftControllerEpoch >= 0;

    public static Decoded<ControllerZnode> Decode(byte[]? data) => ZnodeJson.Decode(
        ZnodePaths.Controller,
        data,
        static json => new ControllerZnode(
            new BrokerId(json.Int("brokerid")),
            json.Has("timestamp") ? json.QuotedLong("timestamp") : -1,
            json.Has("kraftControllerEpoch") ? json.Int("kraftControllerEpoch") : -1));

    public byte[] Encode() => ZnodeJson.Encode(json =>
    {
        json.WriteNumber("version", 2);
        json.WriteNumber("brokerid", Broker.Value);
        json.WriteQuoted("timestamp", TimestampMs);
        json.WriteNumber("kraftControllerEpoch", KRaftControllerEpoch);
    });
}
