using System.Globalization;
using System.Text;

namespace Barnabas.ZooKeeper;

/// <summary><c>/controller_epoch</c>. The version of the znode, not this number, fences a controller.</summary>
public sealed record ControllerEpochZnode(int Epoch)
{
    public static Decoded<ControllerEpochZnode> Decode(byte[]? data) =>
        int.TryParse(data, NumberStyles.None, CultureInfo.InvariantCulture, out int epoch)
            ? new(new ControllerEpochZnode(epoch), null)
            : ZnodeJson.Malformed<ControllerEpochZnode>(ZnodePaths.ControllerEpoch, "the data is not a number");

    public byte[] Encode() => Encoding.ASCII.GetBytes(Epoch.ToString(CultureInfo.InvariantCulture));
}
