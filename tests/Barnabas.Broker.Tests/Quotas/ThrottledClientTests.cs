using System.Diagnostics;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>Clients that use more than their quotas are told so, and not read for as long.</summary>
public sealed class ThrottledClientTests : IDisposable
{
    // So the quota of one second may be used at once.
    private readonly TestNode _node = TestNode.Start("quota.window.num=2\ncontroller.quota.window.num=2\n");

    public void Dispose()
    {
        Assert.Empty(_node.Faults);
        _node.Dispose();
    }

    [Fact]
    public void Who_sends_too_much_waits()
    {
        _node.CreateTopic("t");
        SetDefault("producer_byte_rate", 50_000);
        using RawConnection connection = _node.Connect();
        byte[] batch = TestBatch.Of(new string('v', 65_000));
        long began = Stopwatch.GetTimestamp();

        ProduceResponse answer = connection.Ask<ProduceResponse>(Wire.Produce("t", batch, acks: -1), 9);

        Assert.InRange(answer.ThrottleTimeMs, 250, 400);
        connection.Ask<ApiVersionsResponse>(
            new ApiVersionsRequest { ClientSoftwareName = "t", ClientSoftwareVersion = "1" }, 3);
        Assert.True(Stopwatch.GetElapsedTime(began) >= TimeSpan.FromMilliseconds(answer.ThrottleTimeMs - 1));
        Assert.Equal(0, connection.Ask<ProduceResponse>(
            Wire.Produce("t", TestBatch.Of("v"), acks: -1), 9).Responses[0].PartitionResponses[0].ErrorCode);
    }

    /// <summary>A fetch of so many partitions is handled beside the reactor.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(1_100)]
    public void A_fetch_that_waits_uses_none_of_the_time_for_requests(int partitions)
    {
        _node.CreateTopic("t");
        SetDefault("request_percentage", 50);
        using RawConnection connection = _node.Connect();
        FetchRequest request = Wire.Fetch("t", 0, maxWaitMs: 2_000);
        for (int i = 1; i < partitions; i++)
        {
            request.Topics[0].Partitions.Add(Wire.Fetch("t", 0, partition: i).Topics[0].Partitions[0]);
        }

        long began = Stopwatch.GetTimestamp();
        Assert.Equal(0, connection.Ask<FetchResponse>(request, 11).ThrottleTimeMs);
        Assert.True(Stopwatch.GetElapsedTime(began) >= TimeSpan.FromSeconds(1.5));
    }

    [Fact]
    public void Pings_of_brokers_are_not_throttled()
    {
        SetDefault("request_percentage", 1e-9);
        using RawConnection connection = _node.Connect();
        DescribeClusterRequest ping = new() { PingBrokerId = 7, PingBrokerEpoch = 1 };

        Assert.Equal(0, connection.Ask<DescribeClusterResponse>(ping, 2).ThrottleTimeMs);
        Assert.NotEqual(0, connection.Ask<DescribeClusterResponse>(new DescribeClusterRequest(), 2).ThrottleTimeMs);
    }

    [Fact]
    public void Who_changes_too_many_partitions_is_refused()
    {
        SetDefault("controller_mutation_rate", 0.1);
        using RawConnection connection = _node.Connect();

        // What is begun within the quota is done, however much it is.
        Assert.Equal((ErrorCode.None, false), Create(connection, "a", partitions: 30));
        using RawConnection other = _node.Connect();
        Assert.Equal((ErrorCode.ThrottlingQuotaExceeded, true), Create(other, "b", partitions: 1));
    }

    private static (ErrorCode Error, bool IsThrottled) Create(RawConnection connection, string topic, int partitions)
    {
        CreateTopicsRequest request = new()
        {
            Topics = [new() { Name = topic, NumPartitions = partitions, ReplicationFactor = 1 }],
            TimeoutMs = 10_000,
        };
        CreateTopicsResponse answer = connection.Ask<CreateTopicsResponse>(request, 7);
        return ((ErrorCode)answer.Topics[0].ErrorCode, answer.ThrottleTimeMs > 0);
    }

    private void SetDefault(string quota, double value)
    {
        using RawConnection connection = _node.Connect();
        AlterClientQuotasRequest alter = new()
        {
            Entries = [new() { Entity = [new() { EntityType = "user", EntityName = null }] }],
        };
        alter.Entries[0].Ops.Add(new() { Key = quota, Value = value });
        Assert.Equal(0, Assert.Single(connection.Ask<AlterClientQuotasResponse>(alter, 1).Entries).ErrorCode);
    }
}
