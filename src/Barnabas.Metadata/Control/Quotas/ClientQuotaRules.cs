using System.Collections.Frozen;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>The quotas that exist, and the entities for which they can be set (KIP-546, KIP-612). Pure.</summary>
public static class ClientQuotaRules
{
    /// <summary>The entity type of an authenticated user.</summary>
    public const string User = "user";

    /// <summary>The entity type of a client id.</summary>
    public const string ClientId = "client-id";

    /// <summary>The entity type of an IP address.</summary>
    public const string Ip = "ip";

    /// <summary>In bytes per second.</summary>
    public const string ProducerByteRate = "producer_byte_rate";

    /// <summary>In bytes per second.</summary>
    public const string ConsumerByteRate = "consumer_byte_rate";

    /// <summary>In percent of one thread's time.</summary>
    public const string RequestPercentage = "request_percentage";

    /// <summary>In partitions created and deleted per second (KIP-599).</summary>
    public const string ControllerMutationRate = "controller_mutation_rate";

    /// <summary>In connections per second.</summary>
    public const string ConnectionCreationRate = "connection_creation_rate";

    // A value this close to an integer is treated as one.
    private const double FractionMax = 1e-6;

    /// <summary>The quotas of users and client ids, with the type and its maximum; null for any number.</summary>
    private static readonly FrozenDictionary<string, (double Max, string Type)?> ClientQuotas =
        new Dictionary<string, (double, string)?>
        {
            [ProducerByteRate] = (long.MaxValue, "LONG"),
            [ConsumerByteRate] = (long.MaxValue, "LONG"),
            [RequestPercentage] = null,
            [ControllerMutationRate] = null,
        }.ToFrozenDictionary(StringComparer.Ordinal);

    private static readonly FrozenDictionary<string, (double Max, string Type)?> AddressQuotas =
        new Dictionary<string, (double, string)?>
        {
            [ConnectionCreationRate] = (int.MaxValue, "INT"),
        }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>True for an IP address without brackets or a zone, which needs no encoding in a znode's name.</summary>
    public static bool IsPlainAddress(string name) =>
        !name.Contains('%', StringComparison.Ordinal) && JavaAddress.Parse(name) is not null;

    /// <summary>Throws INVALID_REQUEST if the entity cannot have quotas.</summary>
    internal static void RequireEntity(List<AlterClientQuotasRequest.EntityData> entity)
    {
        RefuseIf(entity.Count == 0, "Invalid empty client quota entity");
        HashSet<string> types = new(StringComparer.Ordinal);
        foreach (AlterClientQuotasRequest.EntityData part in entity)
        {
            RefuseIf(
                part.EntityType is not (User or ClientId or Ip),
                $"Unhandled client quota entity type: {part.EntityType}");
            RefuseIf(
                !types.Add(part.EntityType),
                $"Invalid client quota entity, duplicate entity entry {part.EntityType}");
            RefuseIf(part.EntityName?.Length == 0, $"Empty {part.EntityType} not supported");
        }

        RefuseIf(
            types.Contains(Ip) && types.Count > 1,
            "Invalid quota entity combination, IP entity should not be combined with User or ClientId");
    }

    /// <summary>
    /// Throws INVALID_REQUEST unless the name is an IP address. Unlike Apache Kafka, host names are not accepted,
    /// because resolving them would block the controller.
    /// </summary>
    internal static void RequireAddress(string name, bool storesInZooKeeper)
    {
        string bare = name is ['[', .., ']'] && name.Contains(':', StringComparison.Ordinal) ? name[1..^1] : name;
        RefuseIf(JavaAddress.Parse(bare) is null, $"{name} is not a valid IP address.");
        RefuseIf(
            storesInZooKeeper && !IsPlainAddress(name),
            $"{name} cannot be stored in ZooKeeper; write the address without brackets or a zone.");
    }

    /// <summary>Throws INVALID_REQUEST if the entity cannot have this quota with this value.</summary>
    internal static void RequireValue(ClientQuotaKey key, double value)
    {
        string name = key.Quota;
        bool isAddress = key.Entity[0].Key == Ip;
        RefuseIf(
            !(isAddress ? AddressQuotas : ClientQuotas).TryGetValue(name, out (double Max, string Type)? whole),
            $"Invalid configuration key {name}");
        RefuseIf(!(value > 0), $"Quota {name} must be greater than 0");
        if (whole is { } type)
        {
            RefuseIf(value > type.Max, $"Proposed value for {name} is too large for a {type.Type}.");
            RefuseIf(value % 1 > FractionMax, $"{name} cannot be a fractional value.");
        }
    }

    private static void RefuseIf(bool isWrong, string message)
    {
        if (isWrong)
        {
            throw new ControllerException(ErrorCode.InvalidRequest, message);
        }
    }
}
