using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Barnabas.Protocol;

namespace Barnabas.Operations;

/// <summary>Formats the values in the topics of the coordinators as JSON, as Kafka's tools do.</summary>
public static class CoordinatorRecordJson
{
    /// <summary>Null if no coordinator owns the topic.</summary>
    public static CoordinatorRecordCodec? CodecOf(string topic) => topic switch
    {
        "__consumer_offsets" => CoordinatorRecordCodec.Group,
        "__transaction_state" => CoordinatorRecordCodec.Transaction,
        "__share_group_state" => CoordinatorRecordCodec.Share,
        _ => null,
    };

    /// <summary>Also decodes the embedded messages of consumers, and names the state of a transaction.</summary>
    public static void WriteValue(Utf8JsonWriter json, MessageAndVersion value)
    {
        if (value.Message is not (TransactionLogValue or GroupMetadataValue { ProtocolType: "consumer" }))
        {
            value.Message.WriteJson(json, value.Version);
            return;
        }

        JsonNode node = NodeOf(writer => value.Message.WriteJson(writer, value.Version));
        if (value.Message is TransactionLogValue transaction)
        {
            node["transactionStatus"] = StateName(transaction.TransactionStatus);
        }

        foreach (JsonNode? member in node["members"]?.AsArray() ?? [])
        {
            Open<ConsumerProtocolSubscription>(
                member, "subscription", static (message, writer, version) => message.WriteJson(writer, version));
            Open<ConsumerProtocolAssignment>(
                member, "assignment", static (message, writer, version) => message.WriteJson(writer, version));
        }

        node.WriteTo(json);
    }

    private static string StateName(sbyte state) => state switch
    {
        0 => "Empty",
        1 => "Ongoing",
        2 => "PrepareCommit",
        3 => "PrepareAbort",
        4 => "CompleteCommit",
        5 => "CompleteAbort",
        6 => "Dead",
        7 => "PrepareEpochFence",
        _ => state.ToString(CultureInfo.InvariantCulture),
    };

    private static void Open<T>(JsonNode? member, string field, Action<T, Utf8JsonWriter, short> write)
        where T : class, IMessage<T>, new()
    {
        if (member?[field]?.GetValue<string>() is not { } text)
        {
            return;
        }

        byte[] bytes = Convert.FromBase64String(text);
        if (bytes.Length < sizeof(short))
        {
            return;
        }

        short version = BinaryPrimitives.ReadInt16BigEndian(bytes);
        if (!T.Facts.Supports(version))
        {
            return;
        }

        T message = new();
        KafkaReader reader = new(bytes.AsMemory(sizeof(short)));
        message.Read(ref reader, version);
        if (!reader.Failed)
        {
            member[field] = NodeOf(json => write(message, json, version));
        }
    }

    private static JsonNode NodeOf(Action<Utf8JsonWriter> write)
    {
        ArrayBufferWriter<byte> text = new();
        using (Utf8JsonWriter json = new(text))
        {
            write(json);
        }

        return JsonNode.Parse(text.WrittenSpan)!;
    }
}
