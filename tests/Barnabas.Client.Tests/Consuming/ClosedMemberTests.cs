using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

public sealed class ClosedMemberTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task A_member_leaves_although_it_does_not_know_yet_that_it_has_joined()
    {
        await using ScriptedBroker broker = ScriptedBroker.Start(ScriptedBroker.Topic("t", 0, 1));
        TaskCompletionSource<string> joining = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource<string> leaving = new(TaskCreationOptions.RunContinuationsAsynchronously);
        broker.On<ConsumerGroupHeartbeatRequest>(request =>
        {
            bool leaves = request.MemberEpoch < 0;
            (leaves ? leaving : joining).TrySetResult(request.MemberId);
            return leaves ? new ConsumerGroupHeartbeatResponse() : null;
        });
        KafkaConsumer<Null, string> consumer = new(new ConsumerOptions
        {
            BootstrapServers = broker.Address,
            GroupId = "g",
            GroupProtocol = GroupProtocol.Consumer,
        });
        consumer.Subscribe("t");
        await consumer.PollAsync(TimeSpan.Zero);
        string member = await joining.Task.WaitAsync(Patience);
        await consumer.DisposeAsync();
        Assert.Equal(member, await leaving.Task.WaitAsync(Patience));
    }
}
