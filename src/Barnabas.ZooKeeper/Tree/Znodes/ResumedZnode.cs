using System.Collections.Immutable;
using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>Written by <c>zookeeper resume-retention</c>, with the end of the pause.</summary>
/// <param name="Timestamp">Grows with each write. Unlike a zxid, it also does so across restores and exports.</param>
/// <param name="GivingUp">The brokers whose unassigned logs the operator has been shown, and does without.</param>
public sealed record ResumedZnode(long Timestamp, ImmutableArray<BrokerId> GivingUp)
{
    public static Decoded<ResumedZnode> Decode(byte[]? data) => ZnodeJson.Decode(
        ZnodePaths.Resumed, data, static json => new ResumedZnode(json.Long("timestamp"), json.Brokers("giving_up")));

    public byte[] Encode() => ZnodeJson.Encode(json =>
    {
        json.WriteNumber("version", 1);
        json.WriteNumber("timestamp", Timestamp);
        json.WriteBrokers("giving_up", GivingUp);
    });
}
