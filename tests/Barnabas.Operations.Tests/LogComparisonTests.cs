using Barnabas.Protocol;
using static Barnabas.Operations.Tests.Clusters;
using MeasuredLog = Barnabas.Protocol.DescribeClusterResponse.MeasuredLog;

namespace Barnabas.Operations.Tests;

public sealed class LogComparisonTests
{
    [Fact]
    public void Sizes_count_only_between_the_same_offsets()
    {
        LogComparison comparison = new(new("t", 0), [1, 2, 3]);
        Assert.Empty(comparison.Take(id => Log(id, 100 + id, 1000 * id)));
        Assert.Equal((3, 101), comparison.Range);
        Assert.Null(comparison.Shorter);

        Assert.Equal([1], comparison.Take(id => id == 1 ? null : Log(3, 101, id == 2 ? 900 : 800)));
        Assert.Equal([3], comparison.Shorter);
    }

    [Fact]
    public void Compacted_logs_are_not_compared()
    {
        LogComparison comparison = new(new("t", 0), [1, 2]);
        comparison.Take(id => id == 1 ? Log(long.MaxValue, 100, 0) : Log(0, 100, 500));
        Assert.Empty(comparison.Shorter!);
    }

    [Theory]
    [InlineData(LogCheckResult.Complete, null, true)]
    [InlineData(LogCheckResult.Unsupported, "logs-not-checked", true)]
    [InlineData(LogCheckResult.Partial, "not-checked", true)]
    [InlineData(LogCheckResult.Blocked, "not-checked", false)]
    public void A_verdict_says_which_logs_were_not_checked(LogCheckResult result, string? code, bool isSafe)
    {
        ClusterStatus cluster =
            Of(3, Partition("t", 0, 1, 1, 2, 3)).WithBroker(2, status => status with { LogCheck = result });
        StopVerdict verdict = StopCheck.Check(cluster, 3);
        Assert.Equal((code, isSafe), (verdict.Findings.SingleOrDefault()?.Code, verdict.IsSafe));
        Assert.Equal(code, ClusterHealth.Check(cluster).Findings.SingleOrDefault()?.Code);
    }

    private static MeasuredLog Log(long from, long to, long bytes) => new() { From = from, To = to, Bytes = bytes };
}
