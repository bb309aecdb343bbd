using System.Text.Json;
using Barnabas.Client;
using Barnabas.Operations;
using Barnabas.Protocol;

namespace Barnabas.Cli;

/// <summary>
/// Kafka's formatters for <c>kafka-console-consumer</c>, which are identified by the last part of their class names.
/// </summary>
internal static class RecordFormatters
{
    /// <summary>
    /// Returns the line for a record, or null for none; null instead of a function for the default formatter.
    /// </summary>
    /// <exception cref="CommandFailure">There is no formatter with this name.</exception>
    public static Func<ConsumeResult, string?>? Find(string? name) => name?[(name.LastIndexOf('.') + 1)..] switch
    {
        // The logging formatter prints the same, and a second time in the log of the tool.
        null or "DefaultMessageFormatter" or "LoggingMessageFormatter" => null,
        "NoOpMessageFormatter" => static _ => null,
        "OffsetsMessageFormatter" => OfGroups(static key => key is OffsetCommitKey or LegacyOffsetCommitKey),
        "GroupMetadataMessageFormatter" => OfGroups(static key => key is GroupMetadataKey),
        "ShareGroupMessageFormatter" => OfGroups(static key =>
            key is ShareGroupMetadataKey or ShareGroupMemberMetadataKey or ShareGroupTargetAssignmentMetadataKey
                or ShareGroupTargetAssignmentMemberKey or ShareGroupCurrentMemberAssignmentKey
                or ShareGroupStatePartitionMetadataKey),
        "ShareGroupStateMessageFormatter" =>
            new CoordinatorRecordFormatter(CoordinatorRecordCodec.Share, WritePlain, static _ => true).Format,
        "TransactionLogMessageFormatter" => new CoordinatorRecordFormatter(
            CoordinatorRecordCodec.Transaction, CoordinatorRecordJson.WriteValue, static _ => true).Format,
        _ => throw new CommandFailure($"--formatter: there is no {name} here, only those of Kafka's own tools"),
    };

    private static Func<ConsumeResult, string?> OfGroups(Predicate<IRecordMessage> isWanted) =>
        new CoordinatorRecordFormatter(CoordinatorRecordCodec.Group, WritePlain, isWanted).Format;

    private static void WritePlain(Utf8JsonWriter json, MessageAndVersion value) =>
        value.Message.WriteJson(json, value.Version);
}
