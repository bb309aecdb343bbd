namespace Barnabas.ZooKeeper;

/// <summary><c>/cluster/id</c>.</summary>
public sealed record ClusterIdZnode(string Id)
{
    public static Decoded<ClusterIdZnode> Decode(byte[]? data) =>
        ZnodeJson.Decode(ZnodePaths.ClusterId, data, static json => new ClusterIdZnode(json.Text("id")));

    public byte[] Encode() => ZnodeJson.Encode(json =>
    {
        json.WriteString("version", "1");
        json.WriteString("id", Id);
    });
}
