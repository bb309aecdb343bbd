using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Cli;

/// <summary>Prints the events of <c>verifiable-share-consumer</c> about records and their acknowledgements.</summary>
/// <param name="countsTypes">The events report how many records were accepted, released and rejected.</param>
internal sealed class ShareConsumerEvents(ToolEvents events, bool isVerbose, bool countsTypes)
{
    private readonly ConcurrentQueue<AcknowledgementFailure> _failures = new();
    private readonly Dictionary<(TopicPartition Partition, long Offset), Acknowledgement> _unconfirmed = [];

    /// <summary>The number of acknowledgements that brokers have confirmed.</summary>
    public long Confirmed { get; private set; }

    public int Unconfirmed => _unconfirmed.Count;

    /// <summary>From any thread.</summary>
    public void OnFailed(AcknowledgementFailure failure) => _failures.Enqueue(failure);

    public void OnConsumed(List<AcquiredRecord> records)
    {
        foreach (AcquiredRecord record in isVerbose ? records : [])
        {
            events.Print("record_data", json =>
            {
                json.WriteString("key", Text(record.Record.Key));
                json.WriteString("value", Text(record.Record.Value));
                AssignmentEvents.Write(json, record.Record.Partition);
                json.WriteNumber("offset", record.Offset);
                json.WriteNumber("deliveryCount", record.DeliveryCount);
            });
        }

        events.Print("records_consumed", json => WriteOffsets(json, [.. records.Select(static record => record.Id)]));
    }

    public void OnAcknowledged(AcquiredRecord record, Acknowledgement type) => _unconfirmed[record.Id] = type;

    /// <summary>Each acknowledgement has been confirmed, or its failure was reported.</summary>
    /// <param name="error">If not null, none counts as confirmed.</param>
    public void OnCommitted(string? error)
    {
        while (_failures.TryDequeue(out AcknowledgementFailure failure))
        {
            (TopicPartition, long)[] failed = [.. failure.Offsets.Select(offset => (failure.Partition, offset.Value))];
            Array.ForEach(failed, id => _unconfirmed.Remove(id));
            PrintAcknowledged(failed, failure.Error.Message);
        }

        if (_unconfirmed.Count > 0)
        {
            PrintAcknowledged([.. _unconfirmed.Keys], error);
            Confirmed += error is null ? _unconfirmed.Count : 0;
            _unconfirmed.Clear();
        }
    }

    private static void WriteOffsets(Utf8JsonWriter json, (TopicPartition Partition, long Offset)[] records)
    {
        json.WriteNumber("count", records.Length);
        json.WriteStartArray("partitions");
        foreach (IGrouping<TopicPartition, long> offsets in
            records.GroupBy(static record => record.Partition, static record => record.Offset))
        {
            json.WriteStartObject();
            AssignmentEvents.Write(json, offsets.Key);
            json.WriteStartArray("offsets");
            foreach (long offset in offsets.Order())
            {
                json.WriteNumberValue(offset);
            }

            json.WriteEndArray();
            json.WriteNumber("count", offsets.Count());
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static string? Text(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } known ? Encoding.UTF8.GetString(known.Span) : null;

    private void PrintAcknowledged((TopicPartition, long)[] records, string? error) => events.Print(
        "offsets_acknowledged",
        json =>
        {
            WriteOffsets(json, records);
            json.WriteBoolean("success", error is null);
            if (error is not null)
            {
                json.WriteString("error", error);
            }
            else if (countsTypes)
            {
                json.WriteStartObject("ackTypeCounts");
                foreach ((Acknowledgement type, int count) in _unconfirmed.Values.CountBy(static type => type))
                {
                    json.WriteNumber(type.ToString().ToUpperInvariant(), count);
                }

                json.WriteEndObject();
            }
        });
}
