using System.Globalization;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>The attributes by which subscriptions can select clients, with the names of KIP-714.</summary>
internal sealed record TelemetryClient(IReadOnlyList<KeyValuePair<string, string>> Properties)
{
    public static TelemetryClient Of(Request request, Uuid instanceId)
    {
        string[] software = (request.Connection.ClientSoftware ?? "/").Split('/', 2);
        return new TelemetryClient(
        [
            new("client_instance_id", instanceId.ToString()),
            new("client_id", request.ClientId ?? ""),
            new("client_software_name", software[0]),
            new("client_software_version", software[1]),
            new("client_source_address", request.Context.Address.ToString()),
            new("client_source_port", request.Connection.Remote.Port.ToString(CultureInfo.InvariantCulture)),
        ]);
    }

    public string Find(string name)
    {
        foreach ((string known, string value) in Properties)
        {
            if (known == name)
            {
                return value;
            }
        }

        return "";
    }
}
