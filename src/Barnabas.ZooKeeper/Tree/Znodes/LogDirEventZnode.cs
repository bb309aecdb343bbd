using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>A child of <c>/log_dir_event_notification</c>: a log directory of the broker has failed.</summary>
public sealed record LogDirEventZnode(BrokerId Broker)
{
    public static Decoded<LogDirEventZnode> Decode(string path, byte[]? data) =>
        ZnodeJson.Decode(path, data, static json => new LogDirEventZnode(new BrokerId(json.Int("broker"))));

    public byte[] Encode() => ZnodeJson.Encode(json =>
    {
        json.WriteNumber("version", 1);
        json.WriteNumber("broker", Broker.Value);
        json.WriteNumber("event", 1);
    });
}
