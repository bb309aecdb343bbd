using Barnabas.Client;
using Barnabas.Client.Tests;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Streams.Tests;

/// <summary>A commit takes long, and the broker that is asked why does not know one of the topics.</summary>
public sealed class OffsetCommitTests
{
    [Theory]
    [InlineData(ErrorCode.TopicAlreadyExists, 2)]
    [InlineData(ErrorCode.TopicAuthorizationFailed, 2)]
    [InlineData(ErrorCode.None, 1)]
    public async Task Offsets_are_left_out_only_if_the_controller_does_not_know_the_topic_either(
        ErrorCode answer, int committed)
    {
        await using ScriptedBroker broker = ScriptedBroker.Start();
        List<string> asked = Answer(broker, answer);
        OffsetCommit commit = new(new StreamsOptions
        {
            ApplicationId = "application",
            BootstrapServers = broker.Address,
        });

        IReadOnlyDictionary<TopicPartition, CommittedOffset> result = await commit.RunAsync(
            Offsets,
            static (offsets, attempt) => offsets.Count == 2 ? Task.Delay(2500, attempt) : Task.CompletedTask,
            CancellationToken.None);

        Assert.Equal(committed, result.Count);
        Assert.Contains("new", asked);
    }

    [Theory]
    [InlineData(ErrorCode.TopicAuthorizationFailed)]
    [InlineData(ErrorCode.PolicyViolation)]
    public async Task If_the_controller_does_not_tell_the_topic_is_deleted_after_some_time(ErrorCode answer)
    {
        await using ScriptedBroker broker = ScriptedBroker.Start();
        List<string> asked = Answer(broker, answer);
        OffsetCommit commit = new(new StreamsOptions
        {
            ApplicationId = "application",
            BootstrapServers = broker.Address,
            Time = new ShortSecond(),
        });

        // The second commit does not wait again.
        foreach (int looks in (int[])[10, 11])
        {
            IReadOnlyDictionary<TopicPartition, CommittedOffset> result = await commit.RunAsync(
                Offsets,
                static (offsets, attempt) =>
                    offsets.Count == 2 ? Task.Delay(Timeout.Infinite, attempt) : Task.CompletedTask,
                CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(30));

            Assert.Equal("known", Assert.Single(result).Key.Topic);
            Assert.Equal(looks, asked.Count);
        }
    }

    /// <summary>The controller may know the topic, so its offsets are kept, however long that lasts.</summary>
    [Fact]
    public async Task A_controller_that_cannot_answer_does_not_make_the_topic_deleted()
    {
        await using ScriptedBroker broker = ScriptedBroker.Start();
        List<string> asked = Answer(broker, ErrorCode.RequestTimedOut);
        OffsetCommit commit = new(new StreamsOptions
        {
            ApplicationId = "application",
            BootstrapServers = broker.Address,
            Time = new ShortSecond(),
        });

        IReadOnlyDictionary<TopicPartition, CommittedOffset> result = await commit.RunAsync(
            Offsets,
            async (offsets, attempt) =>
            {
                while (offsets.Count == 2 && asked.Count <= 10)
                {
                    await Task.Delay(10, attempt);
                }
            },
            CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(30));

        Assert.True(asked.Count > 10, $"Asked {asked.Count} times.");
        Assert.Equal(2, result.Count);
    }

    private static Dictionary<TopicPartition, CommittedOffset> Offsets => new()
    {
        [new("known", 0)] = new(new Offset(1)),
        [new("new", 0)] = new(new Offset(1)),
    };

    /// <summary>The metadata has one of the topics. Returns those for which the controller is asked.</summary>
    private static List<string> Answer(ScriptedBroker broker, ErrorCode creation)
    {
        broker.On<DescribeTopicPartitionsRequest>(static _ => new DescribeTopicPartitionsResponse
        {
            Topics =
            [
                new() { Name = "known" }, new() { Name = "new", ErrorCode = (short)ErrorCode.UnknownTopicOrPartition },
            ],
        });
        List<string> asked = [];
        broker.On<CreateTopicsRequest>(request =>
        {
            Assert.True(request.ValidateOnly);
            asked.AddRange(request.Topics.Select(static topic => topic.Name));
            return new CreateTopicsResponse { Topics = [new() { Name = "new", ErrorCode = (short)creation }] };
        });
        return asked;
    }

    /// <summary>The system's clock, but what should take a second ends earlier.</summary>
    private sealed class ShortSecond : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime == TimeSpan.FromSeconds(1) ? dueTime / 20 : dueTime, period);
    }
}
