using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Barnabas.Configuration;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// The current configuration of groups, which is read again only when that of the group or of the broker has changed.
/// From any thread.
/// </summary>
/// <param name="read">Gets the group's own values and those of the broker; see <see cref="GroupConfigs"/>.</param>
internal sealed class GroupConfigCache<T>(
    ClusterView cluster, LiveConfigs configs, Func<IReadOnlyDictionary<string, string>, ConfigValues, T> read)
{
    private readonly ConditionalWeakTable<ImmutableSortedDictionary<string, string>, Entry> _byValues = [];

    // Most groups have no configuration of their own.
    private volatile Entry? _plain;

    public T Of(string groupId)
    {
        ImmutableSortedDictionary<string, string> own =
            cluster.Image.ConfigsOf(new ConfigResource(ConfigResourceType.Group, groupId));
        ConfigValues broker = configs.Broker.Values;
        Entry? known = _plain;
        if (!own.IsEmpty)
        {
            _byValues.TryGetValue(own, out known);
        }

        if (known is not null && ReferenceEquals(known.Broker, broker))
        {
            return known.Config;
        }

        var fresh = new Entry(broker, read(own, broker));
        if (own.IsEmpty)
        {
            _plain = fresh;
        }
        else
        {
            _byValues.AddOrUpdate(own, fresh);
        }

        return fresh.Config;
    }

    private sealed record Entry(ConfigValues Broker, T Config);
}
