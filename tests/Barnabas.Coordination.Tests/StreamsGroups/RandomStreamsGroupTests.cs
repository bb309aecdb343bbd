using Barnabas.Kernel;
using Barnabas.Simulation;

namespace Barnabas.Coordination.Tests;

public class RandomStreamsGroupTests : StreamsWorld
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void No_task_is_active_twice_or_twice_in_a_process_whatever_is_lost(int seed)
    {
        var random = new SimulatedRandom((ulong)seed);
        List<TestStreamsMember> members = [];
        for (int step = 0; step < 1500; step++)
        {
            World.Log.AppendError = random.OneIn(15) ? ErrorCode.NotEnoughReplicas : ErrorCode.None;
            if (members.Count == 0 || (members.Count < 7 && random.OneIn(20)))
            {
                members.Add(new TestStreamsMember(() => World, $"m{step}") { ProcessId = $"p{random.Next(4)}" });
            }

            Act(members[random.Next(members.Count)], members, random);

            Assert.Distinct(members.SelectMany(static member => member.Active));
            Assert.Distinct(members.SelectMany(
                static member => member.Active.Concat(member.Standby).Concat(member.Warmup),
                static (member, task) => (member.ProcessId, task)));
        }

        World.Log.AppendError = ErrorCode.None;
        members.Add(Joined("last"));
        members.FindAll(static member => member.Epoch == 0).ForEach(static member => member.Join());
        members.ForEach(static member => member.Lag = 0);
        Settle(members);
        Assert.InRange(
            members.Max(static member => member.Active.Count) - members.Min(static member => member.Active.Count),
            0,
            1);
        Assert.Equal(12, members.Sum(static member => member.Active.Count));
        Assert.Empty(World.Events.Faults);
    }

    private void Act(TestStreamsMember member, List<TestStreamsMember> members, SimulatedRandom random)
    {
        member.Lag = random.OneIn(3) ? 0 : 1_000_000;
        if (random.OneIn(50))
        {
            World = World.FailOver();
            Config = Config with { StandbyReplicas = random.Next(3), WarmupReplicas = random.Next(3) };
        }
        else if (member.Epoch == 0)
        {
            member.Join();
        }
        else if (random.OneIn(25))
        {
            if (member.Leave() == ErrorCode.None)
            {
                members.Remove(member);
            }

            member.Drop(0);
        }
        else if (member.Beat(isLost: random.OneIn(8)) == ErrorCode.FencedMemberEpoch)
        {
            member.Drop(0);
        }
    }
}
