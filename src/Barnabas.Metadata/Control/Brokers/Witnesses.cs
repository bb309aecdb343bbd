using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>
/// The brokers that a broker pings, and that report it to the controller when its pings stop. Every node derives them
/// from the metadata.
/// </summary>
public static class Witnesses
{
    /// <summary>This many must agree, so that one bad link deposes nobody.</summary>
    public const int Required = 2;

    private const int CountMax = 3;

    /// <summary>A broker that was cut off reports everybody, until their connections to it work again.</summary>
    public static TimeSpan DistrustTime { get; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The next active brokers by id, those of other racks first because a rack can fail as a whole. Empty if there
    /// are too few to agree.
    /// </summary>
    public static IReadOnlyList<BrokerRegistration> Of(MetadataImage image, BrokerId broker)
    {
        string? rack = image.Brokers.GetValueOrDefault(broker)?.Rack;
        BrokerRegistration[] witnesses =
        [
            .. image.Brokers.Values
                .Where(other => other.IsActive && !other.IsMigratingZkBroker && other.Id != broker)
                .OrderBy(other => (other.Rack == rack ? 2 : 0) + (other.Id.Value < broker.Value ? 1 : 0))
                .Take(CountMax),
        ];
        return witnesses.Length < Required ? [] : witnesses;
    }
}
