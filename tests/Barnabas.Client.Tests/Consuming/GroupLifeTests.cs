using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Barnabas.Client.Testing;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

/// <summary>Members of a group that come, go, and learn of topics at different times.</summary>
public sealed class GroupLifeTests : IAsyncLifetime
{
    private static readonly TopicPartition First = new("first", 0);
    private static readonly TopicPartition Other = new("other", 0);

    private EmbeddedBroker _kafka = null!;
    private KafkaAdmin _admin = null!;

    private ConsumerOptions Options => OptionsOf(GroupProtocol.Classic);

    public async Task InitializeAsync()
    {
        _kafka = await EmbeddedBroker.StartAsync();
        _admin = Admin();
        await _admin.CreateTopicsAsync([new NewTopic("first"), new NewTopic("other")]);
    }

    public async Task DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _kafka.DisposeAsync();
    }

    [Theory]
    [InlineData(GroupProtocol.Classic, true)]
    [InlineData(GroupProtocol.Classic, false)]
    [InlineData(GroupProtocol.Consumer, true)]
    [InlineData(GroupProtocol.Consumer, false)]
    public async Task A_member_leaves_when_its_subscription_ends(GroupProtocol protocol, bool assigns)
    {
        Changes changes = new();
        ConsumerOptions options = OptionsOf(protocol) with { EnableAutoCommit = false };
        await using KafkaConsumer<Null, string> leaving = new(options);
        leaving.Subscribe(["first"], changes);
        await UntilAsync(() => leaving.Assignment.Count == 1, leaving);
        if (assigns)
        {
            leaving.Assign([Other]);
        }
        else
        {
            leaving.Subscribe([]);
        }

        Assert.Equal(assigns ? [Other] : [], leaving.Assignment);
        await UntilAsync(() => changes.Revoked.Count > 0, leaving);
        Assert.Equal([First], changes.Revoked);
        await using (KafkaConsumer<Null, string> staying = new(options))
        {
            staying.Subscribe("first");
            await UntilAsync(() => staying.Assignment.Count == 1, staying);
            Assert.Single((await _admin.DescribeGroupAsync("g")).Members);
        }

        // As a consumer that is no member.
        await leaving.CommitAsync(
            new Dictionary<TopicPartition, CommittedOffset> { [Other] = new CommittedOffset(new Offset(3)) });
        leaving.Subscribe("first");
        await UntilAsync(() => leaving.Assignment.Contains(First), leaving);
    }

    [Fact]
    public async Task A_subscription_does_not_begin_where_an_assignment_was()
    {
        await ProduceAsync("first", 10);
        await using KafkaConsumer<Null, string> consumer = new(
            Options with { Assignors = [new CooperativeStickyAssignor()], EnableAutoCommit = false });
        consumer.Assign([First]);
        consumer.SeekToEnd(First);
        await UntilAsync(() => consumer.Position(First)?.Value == 10, consumer);
        consumer.Subscribe("first");
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        for (int count = 0; count < 10;)
        {
            count += (await consumer.PollAsync(TimeSpan.FromMilliseconds(100), limit.Token)).Count;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_rebalance_does_not_replace_what_its_listener_assigns(bool assigns)
    {
        await using KafkaConsumer<Null, string> consumer = new(new ConsumerOptions
        {
            BootstrapServers = _kafka.BootstrapServers,
            GroupId = "g",
            GroupProtocol = GroupProtocol.Consumer,
        });
        Changes changes = new();
        consumer.Subscribe(["first", "other"], changes);
        await UntilAsync(() => consumer.Assignment.Count == 2, consumer);
        TopicPartition[] wanted = assigns ? [Other] : [];
        changes.WhenRevoked = () => consumer.Assign(wanted);
        // The member keeps the other partition.
        consumer.Subscribe(["first"], changes);
        await UntilAsync(() => changes.Revoked.Count > 0, consumer);
        Assert.Equal(wanted, consumer.Assignment);
        await UntilAsync(() => changes.Revoked.Count > 1, consumer);
        Assert.Equal([Other, First], changes.Revoked);
        Assert.Equal(wanted, consumer.Assignment);
        Assert.Empty((await _admin.DescribeGroupAsync("g")).Members);
    }

    [Fact]
    public async Task A_static_leader_that_returns_notices_new_partitions()
    {
        ConsumerOptions options = Options with { GroupInstanceId = "one" };
        await using (KafkaConsumer<Null, string> before = new(options))
        {
            before.Subscribe("first");
            await UntilAsync(() => before.Assignment.Count == 1, before);
        }

        await using KafkaConsumer<Null, string> after = new(options);
        after.Subscribe("first");
        await UntilAsync(() => after.Assignment.Count == 1, after);
        (await _admin.CreatePartitionsAsync("first", 2)).ThrowIfFailed();
        await UntilAsync(() => after.Assignment.Count == 2, after);
    }

    [Fact]
    public async Task What_is_assigned_to_a_member_that_has_left_is_not_read()
    {
        HeldRequests held = new(ApiKey.SyncGroup);
        await using KafkaConsumer<Null, string> slow = new(Options with
        {
            // With the eager protocol the next join would revoke the partitions at once.
            Assignors = [new CooperativeStickyAssignor()],
            PollIntervalMax = TimeSpan.FromSeconds(1),
            Connect = held.ConnectAsync,
        });
        slow.Subscribe("first");
        await UntilAsync(() => held.Arrived.IsCompleted, slow);
        held.Release();
        await UntilAsync(async () => (await _admin.DescribeGroupAsync("g")).Members.Count == 0);
        await slow.PollAsync(TimeSpan.Zero);
        Assert.Empty(slow.Assignment);
    }

    [Fact]
    public async Task A_partition_that_comes_back_is_not_committed_backwards()
    {
        await ProduceAsync("first", 10);
        TaskCompletionSource began = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenSource stop = new();
        await using KafkaConsumer<Null, int> parallel = new(Options);
        parallel.Subscribe("first");
        Task handling = parallel.ForEachAsync(
            async (_, _) =>
            {
                began.TrySetResult();
                await finished.Task;
            },
            parallelism: 1,
            stop.Token);
        await began.Task.WaitAsync(TimeSpan.FromSeconds(60));

        // Static members come first in the order of the assignor.
        await using KafkaConsumer<Null, string> other = new(
            Options with { GroupInstanceId = "one", EnableAutoCommit = false });
        other.Subscribe("first");
        // Time for the revocation to begin, which waits for the record in progress.
        for (int i = 0; i < 10; i++)
        {
            await other.PollAsync(TimeSpan.FromMilliseconds(100));
        }

        finished.SetResult();
        await UntilAsync(() => other.Assignment.Count == 1 && other.Position(First)?.Value == 10, other);
        await other.CommitAsync();
        await _admin.RemoveMembersFromGroupAsync(
            "g", [.. (await _admin.DescribeGroupAsync("g"))
                .Members.Where(static member => member.GroupInstanceId == "one")]);
        await UntilAsync(() => parallel.Assignment.Count == 1 && parallel.Position(First) is not null);
        // Time for automatic commits.
        await Task.Delay(500);
        Assert.Equal(10, (await parallel.CommittedAsync([First]))[First].Offset.Value);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => handling);
    }

    [Fact]
    public async Task A_deleted_topic_does_not_hold_up_the_commits_of_another()
    {
        await using KafkaConsumer<Null, string> consumer = new(Options with { AllowAutoCreateTopics = false });
        consumer.Assign([First, Other]);
        await UntilAsync(() => consumer.Position(First) is not null && consumer.Position(Other) is not null, consumer);
        Assert.Single(await _admin.DeleteTopicsAsync(["other"])).ThrowIfFailed();
        // Only changed positions are committed.
        consumer.Seek(Other, new Offset(1));
        long last = 0;
        for (int end = 1; end <= 6; end++)
        {
            await ProduceAsync("first", 1);
            await UntilAsync(() => consumer.Position(First)?.Value == end, consumer);
            if (end % 2 == 0)
            {
                await consumer.CommitAsync(
                    new Dictionary<TopicPartition, CommittedOffset> { [First] = new CommittedOffset(new Offset(end)) });
            }

            await UntilAsync(
                async () =>
                {
                    long committed = await CommittedAsync();
                    Assert.InRange(committed, last, end);
                    last = committed;
                    return committed == end;
                },
                consumer);
        }
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task A_deleted_topic_does_not_hold_up_a_rebalance(GroupProtocol protocol)
    {
        // Longer than this test waits.
        ConsumerOptions options = OptionsOf(protocol) with { CallTimeout = TimeSpan.FromMinutes(5) };
        await using KafkaConsumer<Null, string> one = new(options);
        await using KafkaConsumer<Null, string> two = new(options);
        one.Subscribe(new Regex("first|other"));
        two.Subscribe(new Regex("first|other"));
        await UntilAsync(
            () => one.Assignment.Concat(two.Assignment).Count(
                partition => (one.Assignment.Contains(partition) ? one : two).Position(partition) is not null) == 2,
            one,
            two);
        Assert.Single(await _admin.DeleteTopicsAsync(["other"])).ThrowIfFailed();
        await UntilAsync(() => one.Assignment.Concat(two.Assignment).SequenceEqual([First]), one, two);
        await ProduceAsync("first", 1);
        await UntilAsync(async () => await CommittedAsync() == 1, one, two);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_subscription_that_has_ended_is_released_at_closing(bool assigns)
    {
        Changes changes = new();
        await using KafkaConsumer<Null, string> consumer = await ReaderAsync(Options, changes);
        if (assigns)
        {
            consumer.Assign([Other]);
        }
        else
        {
            consumer.Subscribe([]);
        }

        await consumer.CloseAsync();
        Assert.Equal([First], changes.Revoked);
        Assert.Equal(3, await CommittedAsync());
    }

    [Fact]
    public async Task A_listener_that_fails_at_closing_leaves_no_connection_open()
    {
        ConcurrentBag<Stream> connections = [];
        ConsumerOptions options = Options with
        {
            Connect = async (address, cancellation) =>
            {
                Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(address.Host, address.Port, cancellation);
                NetworkStream stream = new(socket, ownsSocket: true);
                connections.Add(stream);
                return stream;
            },
        };
        KafkaConsumer<Null, string> consumer = await ReaderAsync(
            options, new Changes { Failure = new InvalidDataException("of the application") });
        consumer.Subscribe([]);
        await Assert.ThrowsAsync<InvalidDataException>(() => consumer.CloseAsync());
        Assert.All(connections, static connection => Assert.False(connection.CanRead));
        Assert.Empty((await _admin.DescribeGroupAsync("g")).Members);
    }

    [Fact]
    public async Task An_assignor_that_has_failed_once_is_asked_again()
    {
        FailingAssignor assignor = new(Task.CompletedTask);
        await using KafkaConsumer<Null, string> consumer = new(Options with { Assignors = [assignor] });
        consumer.Subscribe("first");
        await Assert.ThrowsAsync<InvalidDataException>(() => UntilAsync(() => false, consumer));
        await UntilAsync(() => consumer.Assignment.Count == 1, consumer);
    }

    [Fact]
    public async Task A_member_whose_assignor_has_failed_leaves_at_closing()
    {
        TaskCompletionSource failure = new();
        FailingAssignor assignor = new(failure.Task);
        await using (KafkaConsumer<Null, string> consumer = new(Options with { Assignors = [assignor] }))
        {
            consumer.Subscribe("first");
            await UntilAsync(() => assignor.IsAsked, consumer);
            failure.SetResult();
        }

        Assert.Empty((await _admin.DescribeGroupAsync("g")).Members);
    }

    /// <summary>A member that has read three records and committed none of them.</summary>
    private async Task<KafkaConsumer<Null, string>> ReaderAsync(ConsumerOptions options, IRebalanceListener listener)
    {
        await ProduceAsync("first", 3);
        KafkaConsumer<Null, string> consumer = new(options with { AutoCommitInterval = TimeSpan.FromHours(1) });
        consumer.Subscribe(["first"], listener);
        await UntilAsync(() => consumer.Assignment.Count == 1 && consumer.Position(First)?.Value == 3, consumer);
        return consumer;
    }

    private async Task ProduceAsync(string topic, int count)
    {
        await using KafkaProducer<Null, int> producer = new(
            new ProducerOptions { BootstrapServers = _kafka.BootstrapServers });
        await Task.WhenAll(Enumerable.Range(0, count).Select(
            async value => await producer.ProduceAsync(topic, default, value)));
    }

    /// <summary>The committed offset of <see cref="First"/>; 0 for none.</summary>
    private async Task<long> CommittedAsync() => (await _admin.ListGroupOffsetsAsync("g"))
        .Where(static listed => listed.Partition == First)
        .Sum(static listed => listed.Committed.Offset.Value);

    private ConsumerOptions OptionsOf(GroupProtocol protocol)
    {
        ConsumerOptions options = new()
        {
            BootstrapServers = _kafka.BootstrapServers,
            GroupId = "g",
            GroupProtocol = protocol,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            AutoCommitInterval = TimeSpan.FromMilliseconds(50),
            MetadataAgeMax = TimeSpan.FromMilliseconds(100),
        };
        return protocol == GroupProtocol.Classic
            ? options with { Assignors = [new RangeAssignor()], HeartbeatInterval = TimeSpan.FromMilliseconds(100) }
            : options;
    }

    private KafkaAdmin Admin() => new(new AdminOptions { BootstrapServers = _kafka.BootstrapServers });

    private static Task UntilAsync(Func<bool> isDone, params KafkaConsumer<Null, string>[] consumers) =>
        UntilAsync(() => Task.FromResult(isDone()), consumers);

    private static async Task UntilAsync(Func<Task<bool>> isDone, params KafkaConsumer<Null, string>[] consumers)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(60));
        while (!await isDone())
        {
            await Task.Delay(10, limit.Token);
            foreach (KafkaConsumer<Null, string> consumer in consumers)
            {
                await consumer.PollAsync(TimeSpan.FromMilliseconds(20), limit.Token);
            }
        }
    }

    private sealed class Changes : IRebalanceListener
    {
        public List<TopicPartition> Revoked { get; } = [];

        /// <summary>What the listener does at a revocation; null for nothing.</summary>
        public Action? WhenRevoked { get; set; }

        /// <summary>What the listener throws; null for nothing.</summary>
        public Exception? Failure { get; init; }

        public ValueTask OnAssignedAsync(
            IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) => default;

        public ValueTask OnRevokedAsync(
            IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
        {
            Revoked.AddRange(partitions);
            WhenRevoked?.Invoke();
            return Failure is null ? default : ValueTask.FromException(Failure);
        }

        public ValueTask OnLostAsync(
            IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) => default;
    }
    /// <summary>Fails once, when <paramref name="failure"/> is completed.</summary>
    private sealed class FailingAssignor(Task failure) : IGroupAssignor
    {
        private readonly RangeAssignor _range = new();
        private volatile bool _isAsked;

        public bool IsAsked => _isAsked;

        public string Name => _range.Name;

        public byte[]? DescribeMember(IReadOnlyCollection<TopicPartition> owned, int generation) => null;

        public async ValueTask<IReadOnlyDictionary<string, MemberAssignment>> AssignAsync(
            IReadOnlyDictionary<string, int> partitionCounts,
            IReadOnlyList<GroupMember> members,
            CancellationToken cancellation)
        {
            if (!_isAsked)
            {
                _isAsked = true;
                await failure;
                throw new InvalidDataException("of the application");
            }

            return await ((IGroupAssignor)_range).AssignAsync(partitionCounts, members, cancellation);
        }
    }
}
