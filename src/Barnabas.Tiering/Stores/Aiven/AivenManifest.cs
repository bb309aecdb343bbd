using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Barnabas.Tiering;

/// <summary>Version 1 of the JSON in <c>.rsm-manifest</c>. The plugin rejects fields that it does not know.</summary>
internal static class AivenManifest
{
    // In the order of SegmentIndexKind, which is also their order in the object.
    private static readonly string[] IndexNames =
        ["offset", "timestamp", "producerSnapshot", "leaderEpoch", "transaction"];

    public static byte[] Write(SegmentUpload upload, int chunkBytes)
    {
        JsonObject indexes = [];
        int position = 0;
        foreach (SegmentIndexKind kind in Enum.GetValues<SegmentIndexKind>())
        {
            int size = upload.Index(kind).Length;
            indexes[IndexNames[(int)kind]] = kind == SegmentIndexKind.Transaction && size == 0
                ? null
                : new JsonObject { ["position"] = position, ["size"] = size };
            position += size;
        }

        return Encoding.UTF8.GetBytes(new JsonObject
        {
            ["version"] = "1",
            ["chunkIndex"] = new JsonObject
            {
                ["type"] = "fixed",
                ["originalChunkSize"] = chunkBytes,
                ["originalFileSize"] = upload.Segment.Size,
                ["transformedChunkSize"] = chunkBytes,
                ["finalTransformedChunkSize"] = ((upload.Segment.Size - 1) % chunkBytes) + 1,
            },
            ["segmentIndexes"] = indexes,
            ["compression"] = false,
            ["remoteLogSegmentMetadata"] = Describe(upload),
        }.ToJsonString());
    }

    /// <summary>The position of each index, followed by the end of the last.</summary>
    public static int[] ReadIndexBounds(ReadOnlyMemory<byte> json, string location)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            RequirePlain(document.RootElement, location);
            JsonElement indexes = document.RootElement.GetProperty("segmentIndexes");
            int[] bounds = new int[IndexNames.Length + 1];
            for (int i = 0; i < IndexNames.Length; i++)
            {
                JsonElement index = indexes.GetProperty(IndexNames[i]);
                int size = index.ValueKind == JsonValueKind.Null ? 0 : index.GetProperty("size").GetInt32();
                if (size is < 0 or > WholeObjects.BytesMax
                    || (index.ValueKind != JsonValueKind.Null && index.GetProperty("position").GetInt32() != bounds[i]))
                {
                    throw new FormatException($"The {IndexNames[i]} index is out of place.");
                }

                bounds[i + 1] = bounds[i] + size;
            }

            return bounds;
        }
        catch (Exception failure)
            when (failure is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new StoreException(StoreError.Damaged, $"{location} is malformed: {failure.Message}", failure);
        }
    }

    private static void RequirePlain(JsonElement manifest, string location)
    {
        string? feature = !manifest.GetProperty("version").ValueEquals("1") ? "another manifest version than 1"
            : manifest.GetProperty("compression").GetBoolean() ? "compression.enabled"
            : manifest.TryGetProperty("encryption", out JsonElement key) && key.ValueKind != JsonValueKind.Null
                ? "encryption.enabled"
                : null;
        if (feature is not null)
        {
            throw new StoreException(
                StoreError.Unsupported, $"{location} was written with {feature}, which is not supported.");
        }
    }

    private static JsonObject Describe(SegmentUpload upload) => new()
    {
        ["remoteLogSegmentId"] = new JsonObject
        {
            ["topicIdPartition"] = new JsonObject
            {
                ["topicId"] = upload.Segment.Partition.TopicId.ToString(),
                ["topicPartition"] = new JsonObject
                {
                    ["topic"] = upload.Segment.Topic,
                    ["partition"] = upload.Segment.Partition.Partition,
                },
            },
            ["id"] = upload.Segment.Id.ToString(),
        },
        ["startOffset"] = upload.Segment.StartOffset,
        ["endOffset"] = upload.EndOffset,
        ["maxTimestampMs"] = upload.MaxTimestampMs,
        ["brokerId"] = upload.BrokerId,
        ["eventTimestampMs"] = upload.EventTimestampMs,
        ["segmentLeaderEpochs"] = new JsonObject(upload.LeaderEpochs.Select(static entry =>
            KeyValuePair.Create(entry.Epoch.ToString(CultureInfo.InvariantCulture), (JsonNode?)entry.StartOffset))),
    };
}
