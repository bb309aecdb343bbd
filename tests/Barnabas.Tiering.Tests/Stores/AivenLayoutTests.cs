using System.Text;
using System.Text.Json.Nodes;

namespace Barnabas.Tiering.Tests;

public class AivenLayoutTests
{
    private readonly StoreRig _rig = new();

    [Fact]
    public void The_simulated_store_keeps_the_contract() => StoreRig.AssertContract(_rig.Bucket);

    [Fact]
    public void Names_and_manifest_are_those_of_the_plugin()
    {
        SegmentUpload upload = _rig.NewSegment() with { TransactionIndex = default };
        _rig.Open("s3", "key.prefix=p/", "chunk.size=500").Copy(upload);
        string name = $"p/orders-AAAAAAAAAAAAAAAAAAAAAg/3/00000000000000000070-{upload.Segment.Id}";
        Assert.Equal([name + ".indexes", name + ".log", name + ".rsm-manifest"], _rig.Bucket.Contents.Keys);
        string expected = $$"""
            { "version": "1",
              "chunkIndex": { "type": "fixed", "originalChunkSize": 500, "originalFileSize": 1000,
                "transformedChunkSize": 500, "finalTransformedChunkSize": 500 },
              "segmentIndexes": { "offset": { "position": 0, "size": 16 }, "timestamp": { "position": 16, "size": 24 },
                "producerSnapshot": { "position": 40, "size": 10 }, "leaderEpoch": { "position": 50, "size": 9 },
                "transaction": null },
              "compression": false,
              "remoteLogSegmentMetadata": {
                "remoteLogSegmentId": { "topicIdPartition": { "topicId": "AAAAAAAAAAAAAAAAAAAAAg",
                  "topicPartition": { "topic": "orders", "partition": 3 } }, "id": "{{upload.Segment.Id}}" },
                "startOffset": 70, "endOffset": 99, "maxTimestampMs": 0, "brokerId": 0, "eventTimestampMs": 0,
                "segmentLeaderEpochs": { "4": 70, "6": 80 } } }
            """;
        Assert.Equal(
            JsonNode.Parse(expected)!.ToJsonString(),
            Encoding.UTF8.GetString(_rig.Bucket.Contents[name + ".rsm-manifest"]));

        // As the plugin writes it: without checksums, and with size and prefix in the custom metadata.
        _rig.Bucket.Contents[name + ".indexes"] = _rig.Bucket.Contents[name + ".indexes"][..59];
        byte[] custom = [2, 0, 1, 8, 1, 3, 3, .. "p/"u8];
        StoreRig.AssertStored(
            _rig.Open("s3", "key.prefix=new/"),
            upload with { Segment = upload.Segment with { CustomMetadata = custom } });
        StoreRig.AssertFails(
            StoreError.Damaged,
            () => _rig.Open("s3").Delete(upload.Segment with { CustomMetadata = custom.AsMemory(..^1) }));
    }

    [Theory]
    [InlineData("true", "compression.enabled")]
    [InlineData("false,\"encryption\":{}", "encryption.enabled")]
    public void Transformed_segments_are_not_served(string compression, string named)
    {
        SegmentUpload upload = _rig.NewSegment();
        _rig.Open("s3").Copy(upload);
        (string key, byte[] manifest) = _rig.Bucket.Contents.Last();
        _rig.Bucket.Contents[key] = Encoding.UTF8.GetBytes(
            Encoding.UTF8.GetString(manifest).Replace("false", compression, StringComparison.Ordinal));
        Assert.Contains(named, StoreRig.AssertFails(
            StoreError.Unsupported, () => _rig.Open("s3").Read(upload.Segment, 0, new byte[1])));
    }

    [Theory]
    [InlineData("s3", "encryption.enabled=true")]
    [InlineData("s3", "compression.enabled=true")]
    [InlineData("s3", "segment.format=iceberg")]
    [InlineData("s3", "storage.backend.class=io.aiven.kafka.tieredstorage.storage.gcs.GcsStorage")]
    [InlineData("s3", "upload.rate.limit.bytes.per.second=2000000")]
    [InlineData("s3", "chunk.size=0")]
    [InlineData("directory", "dir=")]
    [InlineData("directory", "delete.enable=false")]
    public void Options_are_refused_by_name(string kind, string option) => Assert.StartsWith(
        $"rsm.config.{option.Split('=')[0]} ", StoreRig.AssertFails(StoreError.Refused, () => _rig.Open(kind, option)));

    [Fact]
    public void Under_faults_a_finished_copy_is_whole_and_no_wrong_index_is_returned()
    {
        ISegmentStore store = _rig.Open("s3");
        List<SegmentUpload> finished = [];
        _rig.Bucket.FailOneIn(25);
        for (int i = 0; i < 500; i++)
        {
            SegmentUpload upload = _rig.NewSegment();
            Exception? failure = Record.Exception(() =>
            {
                store.Copy(upload);
                finished.Add(upload);
                Assert.Equal(
                    upload.TransactionIndex.ToArray(),
                    store.ReadIndex(upload.Segment, SegmentIndexKind.Transaction).ToArray());
            });
            Assert.True(failure is null or StoreException, failure?.ToString());
        }

        _rig.Bucket.FailOneIn(0);
        Assert.InRange(finished.Count, 100, 400);
        finished.ForEach(upload => StoreRig.AssertStored(_rig.Open("s3"), upload));
    }
}
