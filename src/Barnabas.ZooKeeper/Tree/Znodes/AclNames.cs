using System.Collections.Immutable;

namespace Barnabas.ZooKeeper;

/// <summary>The names that znodes use for the numbers of ACL records; the index is the number.</summary>
internal static class AclNames
{
    public const sbyte Literal = 3;
    public const sbyte Prefixed = 4;
    public const sbyte Deny = 2;

    public static ImmutableArray<string?> ResourceTypes { get; } =
        [null, null, "Topic", "Group", "Cluster", "TransactionalId", "DelegationToken", "User"];

    public static ImmutableArray<string?> Operations { get; } =
    [
        null, null, "All", "Read", "Write", "Create", "Delete", "Alter", "Describe", "ClusterAction",
        "DescribeConfigs", "AlterConfigs", "IdempotentWrite", "CreateTokens", "DescribeTokens",
    ];

    public static ImmutableArray<string?> Permissions { get; } = [null, null, "Deny", "Allow"];

    /// <summary>Null if ZooKeeper mode has no name for the number.</summary>
    public static string? NameOf(this ImmutableArray<string?> names, sbyte number) => names.ElementAtOrDefault(number);

    /// <summary>Accepts <c>TransactionalId</c> and <c>TRANSACTIONAL_ID</c>; -1 if the name is unknown.</summary>
    public static sbyte NumberOf(this ImmutableArray<string?> names, string name) =>
        (sbyte)names.IndexOf(name.Replace("_", "", StringComparison.Ordinal), 0, StringComparer.OrdinalIgnoreCase);

    /// <summary>The spelling in change notices: <c>TRANSACTIONAL_ID</c>.</summary>
    public static string ToUpperSnake(string name) => string.Concat(
        name.Select(static (c, index) => index > 0 && char.IsUpper(c) ? $"_{c}" : $"{char.ToUpperInvariant(c)}"));
}
