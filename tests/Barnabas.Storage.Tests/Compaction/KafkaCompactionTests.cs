using System.Globalization;
using System.Text;

using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Records;

namespace Barnabas.Storage.Tests;

/// <summary>The same log compacted by us and by Apache Kafka's cleaner: batch for batch the same is left.</summary>
[Trait("Suite", "Interop")]
public sealed class KafkaCompactionTests : IDisposable
{
    private const long Later = TestLog.Now + (2 * CompactedTopic.DeleteRetentionMs);

    private readonly string _root = Path.Combine(Path.GetTempPath(), $"barnabas-{Guid.NewGuid():N}");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [KafkaFact]
    public void Both_leave_the_same_and_read_what_the_other_left()
    {
        CompactedTopic topic = Open("ours");
        Fill(topic);
        Offset dirty = topic.Log.ActiveSegmentBase;
        Assert.True(topic.Test.Directory.Close(1));
        Copy("ours", "theirs");

        topic = Open("ours");
        Assert.Equal(dirty, topic.Compact(TestLog.Now)!.CleanedTo);
        // Again with nothing new in it, as Kafka is told to below.
        topic.Test.Directory.EndCompaction(topic.Log, dirty + -1);
        Assert.Equal(dirty, topic.Compact(Later)!.CleanedTo);
        string ours = Describe(topic.Log);
        Assert.True(topic.Test.Directory.Close(1));
        string theirs = Kafka("theirs", (Offset.Zero, TestLog.Now), (dirty + -1, Later));
        // Only Kafka's cleaner has run. Its broker would have replaced our marker, which vouches for the segments.
        File.WriteAllText(Path.Combine(_root, "theirs", CleanShutdownMarker.Name), """{"version":0,"brokerEpoch":1}""");

        string cleaned = $"cleaned to {dirty}\n";
        Assert.Equal(cleaned + cleaned + ours, theirs);
        Assert.Equal(ours, Kafka("ours"));
        foreach (string name in (ReadOnlySpan<string>)["ours", "theirs"])
        {
            var inspection = new LogDirectoryInspection(new LinuxDisk(), Path.Combine(_root, name));
            // Files that were replaced may still be there.
            Assert.All(
                Assert.Single(inspection.Run()).Findings,
                static found => Assert.Equal(FindingKind.Note, found.Kind));
        }

        Assert.Equal(ours, Describe(Open("theirs").Log));
    }

    private static void Fill(CompactedTopic topic)
    {
        var random = new Random(11);
        int[] sequences = new int[4];
        for (int i = 0; i < 400; i++)
        {
            int producer = i % 4;
            (string? Key, string? Value)[] records =
            [
                .. Enumerable.Range(0, 1 + (i % 5)).Select(_ => (
                    (string?)$"{random.Next(60)}",
                    random.Next(6) == 0 ? null : new string('v', random.Next(1, 60)))),
            ];
            byte[] batch = CompactedTopic.Batch(
                records,
                producer == 0 ? -1 : producer,
                producer == 0 ? -1 : sequences[producer],
                transactional: producer > 1,
                i % 7 == 0 ? CompressionType.Gzip : CompressionType.None,
                TestLog.Now + (i * 3));
            sequences[producer] += records.Length;
            Assert.Equal(ErrorCode.None, topic.Log.AppendTransactional(batch).Error);
            if (producer > 1 && random.Next(3) == 0)
            {
                topic.Log.AppendTransactional(TestLog.Marker(producer, isAbort: random.Next(2) == 0));
            }
        }

        topic.Log.AppendTransactional(TestLog.Marker(2, isAbort: true));
        topic.Log.AppendTransactional(TestLog.Marker(3, isAbort: true));
        topic.Roll();
        topic.Append(("a", "b"));
    }

    /// <summary>What KafkaCleaner.java prints, said by our log.</summary>
    private static string Describe(PartitionLog log)
    {
        var text = new StringBuilder();
        CultureInfo culture = CultureInfo.InvariantCulture;
        var codecs = new CompressionCodecs(new GzipCodec());
        var scratch = new RecordScratch();
        text.Append(culture, $"end {log.LogEndOffset}\n");
        foreach (Segment segment in log.Contents.Segments.All)
        {
            text.Append(culture, $"segment {segment.BaseOffset}\n");
            foreach (byte[] bytes in LogScript.BatchesOf(segment))
            {
                var batch = new RecordBatch(bytes);
                text.Append(culture, $"batch {batch.BaseOffset} {batch.LastOffset} {batch.MaxTimestamp} ");
                text.Append(culture, $"{(int)batch.Compression} {batch.Producer.ProducerId} {batch.BaseSequence} ");
                text.Append(culture, $"{batch.DeleteHorizonMs ?? -1}:");
                RecordReader records = scratch.Read(batch, codecs, DecompressionLimit.Default);
                while (records.MoveNext())
                {
                    text.Append(culture, $" {records.Offset}@{records.Timestamp}");
                }

                text.Append('\n');
            }

            List<AbortedTransaction>? aborted = null;
            segment.Aborted?.Collect(Offset.Zero, new Offset(long.MaxValue), ref aborted);
            foreach (AbortedTransaction one in aborted ?? [])
            {
                text.Append(culture, $"aborted {one.ProducerId} {one.FirstOffset} {one.LastOffset}\n");
            }
        }

        return text.ToString();
    }

    private CompactedTopic Open(string name)
    {
        string root = Path.Combine(_root, name);
        Directory.CreateDirectory(root);
        var topic = new CompactedTopic(new TestLog(3, CompactedTopic.Config, new LinuxDisk(), root));
        lock (topic.Log.Gate)
        {
            topic.Log.UpdateHighWatermark(topic.Log.LogEndOffset);
        }

        return topic;
    }

    private string Kafka(string name, params (Offset FirstDirty, long Now)[] compactions) => ApacheKafka.RunNewest(
    [
        Path.Combine(AppContext.BaseDirectory, "Kafka", "KafkaCleaner.java"),
        Path.Combine(_root, name, "orders-0"),
        TestLog.TopicId.ToString(),
        .. compactions.SelectMany(static compaction => new[] { $"{compaction.FirstDirty}", $"{compaction.Now}" }),
    ]);

    private void Copy(string from, string to)
    {
        foreach (string file in Directory.GetFiles(Path.Combine(_root, from), "*", SearchOption.AllDirectories))
        {
            string target = Path.Combine(_root, to, Path.GetRelativePath(Path.Combine(_root, from), file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }
    }
}
