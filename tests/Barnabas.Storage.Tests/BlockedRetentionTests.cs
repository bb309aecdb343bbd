using Barnabas.Kernel;

namespace Barnabas.Storage.Tests;

public sealed class BlockedRetentionTests
{
    private const long Day = 86_400_000;

    [Theory]
    [InlineData(1000, TestLog.Now * 1000, 1)]
    [InlineData(7 * Day, TestLog.Now + (20 * Day), 1)]
    [InlineData(7 * Day, TestLog.Now + (10 * Day) + 60_000, 0)]
    [InlineData(-1, TestLog.Now * 1000, 0)]
    public void A_future_timestamp_is_reported_once_if_it_blocks(long retentionMs, long timestamp, int reports)
    {
        TestLog test = new(config: LogConfig.Default with { RetentionMs = retentionMs, SegmentBytes = 100 });
        PartitionLog log = test.Open();
        log.Append(TestLog.Batch());
        Assert.Equal(ErrorCode.None, log.Append(TestLog.Batch(timestamp: timestamp), now: timestamp).Error);
        log.Append(TestLog.Batch());
        List<string> reported = [];
        test.Directory.RetentionBlocked += (partition, what) => reported.Add($"{partition}: {what}");

        test.Directory.DeleteOldSegments(TestLog.Now + (10 * Day));
        test.Directory.DeleteOldSegments(TestLog.Now + (10 * Day) + 1);

        Assert.Equal(retentionMs < 0 ? 0 : 1, log.LogStartOffset.Value);
        Assert.Equal(reports, reported.Count);
        Assert.All(reported, what => Assert.StartsWith(
            $"orders-0: Segment 1 has the timestamp {timestamp}", what, StringComparison.Ordinal));
    }
}
