using System.Globalization;
using Barnabas.Protocol;

namespace Barnabas.Operations.Tests;

public sealed class PartitionEventMergerTests
{
    /// <param name="reports">A minute apart: the reporter, then digits for partition, first and last epoch.</param>
    [Theory]
    [InlineData("1 011|1 111|3 011 111", "t-0|t-1")] // Broker 3 catches up on both at once.
    [InlineData("1 011|3 012 111", "t-0|t-1")]
    [InlineData("3 013", "t-0?")] // Only the net effect is known.
    [InlineData("1 011|1 033|3 013", "t-0|t-0")]
    [InlineData("1 011|2 033|1 155", "t-0|t-0|t-1")] // Only broker 2 saw it happen again.
    [InlineData("1 011|2 011|1 011|2 011", "t-0|t-0")] // The topic was created again.
    public void Each_change_is_shown_once_however_brokers_group_them(string reports, string expected)
    {
        Dictionary<int, DescribeClusterResponse> responses = new() { [1] = new(), [2] = new(), [3] = new() };
        foreach ((int minute, string[] words) in reports.Split('|').Select(static text => text.Split(' ')).Index())
        {
            DescribeClusterResponse.RecentEvent report = new()
            {
                TimeMs = minute * 60_000L,
                Kind = "isr",
                Subject = string.Join(", ", words.Skip(1).Select(static word => $"t-{word[0]}")),
                Text = $"Broker 3 left the in-sync replicas: reason {minute}",
            };
            report.Partitions.AddRange(words.Skip(1).Select(static word => new DescribeClusterResponse.ChangedPartition
            {
                Topic = "t",
                Partition = word[0] - '0',
                FirstEpoch = word[1] - '0',
                LastEpoch = word[2] - '0',
            }));
            responses[int.Parse(words[0], CultureInfo.InvariantCulture)].RecentEvents.Add(report);
        }

        Assert.Equal(
            expected.Split('|'),
            NodeReports.Events(responses).Select(static shown => shown.Subject + (shown.Caveat is null ? "" : "?")));
    }
}
