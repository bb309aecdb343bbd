using System.Collections.Frozen;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// Properties that choose a Java class or a feature that is set in code here. To ignore them would change what the
/// application does, so only their default values are accepted.
/// </summary>
internal static class JavaClasses
{
    private const string ErrorAdvice = "set StreamsOptions.ErrorHandler";
    private const string SendErrorAdvice = "set StreamsOptions.SendErrorHandler";

    private static readonly FrozenDictionary<string, (string Advice, string[] Accepted)> Table =
        new Dictionary<string, (string Advice, string[] Accepted)>
        {
            ["default.deserialization.exception.handler"] = (ErrorAdvice, ["LogAndFailExceptionHandler"]),
            ["deserialization.exception.handler"] = (ErrorAdvice, ["LogAndFailExceptionHandler"]),
            ["processing.exception.handler"] = (ErrorAdvice, ["LogAndFailProcessingExceptionHandler"]),
            ["default.production.exception.handler"] = (SendErrorAdvice, ["DefaultProductionExceptionHandler"]),
            ["production.exception.handler"] = (SendErrorAdvice, ["DefaultProductionExceptionHandler"]),
            ["default.timestamp.extractor"] =
                ("set StreamsBuilder.TimestampExtractor", ["FailOnInvalidTimestamp"]),
            ["topology.optimization"] = ("pass TopologyOptimizations to StreamsBuilder.Build", ["none"]),
            ["ensure.explicit.internal.resource.naming"] =
                ("pass requiresNames to StreamsBuilder.Build", ["false"]),
            ["default.dsl.store"] = ("set StreamsOptions.StoreEngine to a RocksDbEngine", ["in_memory"]),
            ["dsl.store.suppliers.class"] = (
                "set StreamsOptions.StoreEngine to a RocksDbEngine, or null for stores in memory",
                ["InMemoryDslStoreSuppliers"]),
            ["rocksdb.config.setter"] = ("pass the options to RocksDbEngine", []),
            ["task.assignor.class"] = ("task assignors cannot be replaced", ["HighAvailabilityTaskAssignor"]),
        }.ToFrozenDictionary(StringComparer.Ordinal);

    public static IEnumerable<string> Names => Table.Keys;

    public static bool IsKnown(string key) => Table.ContainsKey(key);

    /// <exception cref="ClientOptionException">Something else stands for this value here.</exception>
    public static void Check(string key, string value)
    {
        if (Table.TryGetValue(key, out (string Advice, string[] Accepted) known)
            && !known.Accepted.Contains(LastPartOf(value), StringComparer.OrdinalIgnoreCase))
        {
            throw new ClientOptionException(key, value, known.Advice);
        }
    }

    /// <summary>The name of a class without its package, and of a nested class without the outer one.</summary>
    private static string LastPartOf(string value) => value.Trim()[(value.Trim().LastIndexOfAny(['.', '$']) + 1)..];
}
