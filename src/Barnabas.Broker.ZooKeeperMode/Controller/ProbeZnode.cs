using System.Globalization;
using System.Text;

using Barnabas.Kernel;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// The ephemeral znode through which a broker that refuses connections is asked whether it runs. Empty data are the
/// request, and the broker's epoch is the response.
/// </summary>
internal static class ProbeZnode
{
    public static string PathOf(BrokerId broker) => $"/barnabas_probe_{broker}";

    public static byte[] Response(long brokerEpoch) =>
        Encoding.ASCII.GetBytes(brokerEpoch.ToString(CultureInfo.InvariantCulture));
}
