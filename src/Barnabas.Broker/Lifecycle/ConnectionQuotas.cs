using System.Net;

using Barnabas.Configuration;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// The connection quotas of a node: one for clients and brokers, and one for controllers, whom clients thus cannot shut
/// out. Their limits can change at run time.
/// </summary>
/// <param name="settings">The settings from the configuration file.</param>
/// <param name="limits">The limits that follow from them.</param>
internal sealed class ConnectionQuotas(
    NetworkSettings settings, ConnectionLimits limits, HostResolver names, IBrokerEvents events)
{
    private readonly Lock _lock = new();
    private NetworkSettings _settings = settings;

    // Looked up again with the next change of the configuration.
    private bool _lacksHosts;

    public ConnectionQuota OfBroker { get; } = new(limits);

    public ConnectionQuota OfControllers { get; } = new(ForControllers(limits));

    /// <summary>Blocks while names are looked up.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="onUnknown">
    /// Called with the reason for each host that is not found; null to throw <see cref="NetworkException"/>.
    /// </param>
    public static ConnectionLimits LimitsFrom(NetworkSettings settings, Action<string>? onUnknown = null)
    {
        Dictionary<IPAddress, int> overrides = [];
        foreach ((string host, int most) in settings.ConnectionsPerAddressOverrides)
        {
            try
            {
                IPAddress[] addresses = JavaAddress.Parse(host) is { } written
                    ? [written]
                    : HostResolver.FindAll(host, "max.connections.per.ip.overrides");
                foreach (IPAddress address in addresses)
                {
                    overrides[address] = most;
                }
            }
            catch (NetworkException failure) when (onUnknown is not null)
            {
                onUnknown(failure.Message);
            }
        }

        return new ConnectionLimits
        {
            RequestBytesMax = settings.RequestBytesMax,
            ConnectionsMax = settings.ConnectionsMax,
            ConnectionsPerAddressMax = settings.ConnectionsPerAddressMax,
            ConnectionsPerAddressOverrides = overrides,
            CreationRateMax = settings.ConnectionCreationRateMax,
            IdleMax = settings.ConnectionIdleMax ?? TimeSpan.Zero,
            InFlightBytesMax = settings.ConnectionInFlightBytesMax,
            PartialBytesMax = settings.RequestsMemoryMax,
        };
    }

    /// <summary>Applies changed limits, immediately or after their host names were looked up.</summary>
    public void Configure(NetworkSettings next)
    {
        lock (_lock)
        {
            if (!_lacksHosts
                && next.ConnectionsMax == _settings.ConnectionsMax
                && next.ConnectionsPerAddressMax == _settings.ConnectionsPerAddressMax
                && next.ConnectionCreationRateMax == _settings.ConnectionCreationRateMax
                && next.ConnectionsPerAddressOverrides.SequenceEqual(_settings.ConnectionsPerAddressOverrides))
            {
                return;
            }

            _settings = next;
        }

        Change change = new(this, next);
        if (next.ConnectionsPerAddressOverrides.Keys.All(static host => IPAddress.TryParse(host, out _)))
        {
            change.Run();
        }
        else
        {
            names.Run(change);
        }
    }

    /// <summary>Nodes that connect again after a failure must not wait for each other.</summary>
    private static ConnectionLimits ForControllers(ConnectionLimits limits) =>
        limits with { CreationRateMax = int.MaxValue };

    private void Apply(NetworkSettings next)
    {
        bool lacksHosts = false;
        ConnectionLimits found = LimitsFrom(next, reason =>
        {
            lacksHosts = true;
            events.ConfigRefused(reason);
        });
        lock (_lock)
        {
            // The names of a later change may have been found earlier.
            if (ReferenceEquals(next, _settings))
            {
                _lacksHosts = lacksHosts;
                OfBroker.Change(found);
                OfControllers.Change(ForControllers(found));
            }
        }
    }

    private sealed class Change(ConnectionQuotas owner, NetworkSettings next) : WorkItem
    {
        public override void Run() => owner.Apply(next);
    }
}
