using System.Text.Json.Serialization;

namespace Barnabas.Operations;

/// <summary>The JSON form of the results, as the commands print it.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(HealthReport))]
[JsonSerializable(typeof(StopVerdict))]
[JsonSerializable(typeof(MovePlan))]
[JsonSerializable(typeof(MoveProgress))]
[JsonSerializable(typeof(MoveCleanup))]
[JsonSerializable(typeof(Diagnosis))]
[JsonSerializable(typeof(IReadOnlyList<NodeEvent>))]
[JsonSerializable(typeof(IReadOnlyList<TransactionStatus>))]
public sealed partial class OperationsJson : JsonSerializerContext;
