using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Storage;

namespace Barnabas.Broker.Tests;

public sealed class CandidacyTests
{
    /// <summary>Epoch 0 up to offset 10, then epoch 4 up to 20. Records up to 15 are committed.</summary>
    private static readonly UnopenedLog Own =
        new([new(new(0), new(0)), new(new(4), new(10))], new Offset(0), new Offset(15), new Offset(20));

    /// <param name="entries">The other log: each epoch, followed by the offset at which it ends.</param>
    [Theory]
    [InlineData(nameof(PeerLog.Behind))]
    [InlineData(nameof(PeerLog.Behind), 0, 99)]
    [InlineData(nameof(PeerLog.Behind), 0, 10, 4, 14)]
    [InlineData(nameof(PeerLog.Shorter), 0, 10, 4, 15)]
    [InlineData(nameof(PeerLog.Sufficient), 0, 10, 4, 20)]
    [InlineData(nameof(PeerLog.Sufficient), 0, 10, 4, 25, 7, 30)]
    [InlineData(nameof(PeerLog.Sufficient), 0, 10, 4, 15, 7, 16)]
    [InlineData(nameof(PeerLog.Conflicting), 0, 10, 4, 14, 7, 99)]
    [InlineData(nameof(PeerLog.Conflicting), 0, 18, 5, 99)]
    public void Logs_are_compared_by_their_epochs(string expected, params int[] entries)
    {
        int[][] epochs = [.. entries.Chunk(2)];
        LogComparison comparison = new(Own);
        for (int request = 0; request < 5; request++)
        {
            int asked = comparison.NextRequest(0).LastFetchedEpoch;
            comparison.OnResponse(epochs.Any(epoch => epoch[0] >= asked) && epochs.Last(e => e[0] <= asked) is { } found
                ? new() { DivergingEpoch = new() { Epoch = found[0], EndOffset = found[1] } }
                : new FetchResponse.PartitionData { ErrorCode = (short)ErrorCode.OffsetOutOfRange });
        }

        Assert.Equal(expected, $"{comparison.Result}");
    }

    [Theory]
    [InlineData(40, 40, nameof(PeerLog.Sufficient))]
    [InlineData(0, 11, nameof(PeerLog.Conflicting))]
    [InlineData(0, 10, nameof(PeerLog.Behind))]
    public void A_log_that_lacks_the_last_epoch_is_judged_by_its_offsets(long start, long committed, string expected)
    {
        LogComparison comparison = new(Own);

        comparison.OnResponse(
            new() { ErrorCode = (short)ErrorCode.OffsetOutOfRange, LogStartOffset = start, HighWatermark = committed });

        Assert.Equal(expected, $"{comparison.Result}");
    }

    [Fact]
    public void A_log_without_epochs_cannot_be_compared()
    {
        LogComparison comparison = new(Own with { Epochs = [new(LeaderEpoch.None, Offset.Zero)] });

        comparison.OnResponse(new() { ErrorCode = (short)ErrorCode.OffsetOutOfRange });

        Assert.Equal(PeerLog.Conflicting, comparison.Result);
    }

    /// <param name="peers">The logs of the running replicas. A star marks an eligible one.</param>
    [Theory]
    [InlineData("", true, nameof(CandidacyStep.AwaitReplica))]
    [InlineData("Offline", true, nameof(CandidacyStep.AwaitReplica))]
    [InlineData("Behind", false, nameof(CandidacyStep.AwaitSetting))]
    [InlineData("Offline Behind", true, nameof(CandidacyStep.Continue))]
    [InlineData("Shorter", true, nameof(CandidacyStep.Continue))]
    [InlineData("Behind Conflicting", true, nameof(CandidacyStep.AwaitChoice))]
    [InlineData("Refused", true, nameof(CandidacyStep.AwaitPermission))]
    [InlineData("Behind*", false, nameof(CandidacyStep.AwaitSetting))]
    [InlineData("Shorter*", true, nameof(CandidacyStep.GiveWay))]
    [InlineData("Behind Unreachable", true, nameof(CandidacyStep.AwaitResponse))]
    [InlineData("Unknown Sufficient", true, nameof(CandidacyStep.AwaitSuccessor))]
    [InlineData("Behind Unknown", true, nameof(CandidacyStep.AwaitResponse))]
    [InlineData("Behind Sufficient", true, nameof(CandidacyStep.AwaitPreferred))]
    [InlineData("Sufficient Behind", true, nameof(CandidacyStep.GiveWay))]
    [InlineData("Behind Conflicting*", true, nameof(CandidacyStep.GiveWay))]
    [InlineData("Behind Refused*", true, nameof(CandidacyStep.GiveWay))]
    public void The_step_depends_on_the_replica_that_would_be_elected(string peers, bool allowsLoss, string expected)
    {
        List<PeerReplica> running =
        [
            .. peers.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static (peer, index) =>
                new PeerReplica(new BrokerId(index), 1, IsElectable: true, IsEligible: peer.EndsWith('*'))
                {
                    Log = Enum.Parse<PeerLog>(peer.TrimEnd('*')),
                }),
        ];

        Assert.Equal(expected, $"{Candidacy.Decide(running, allowsLoss, mayContinueAlone: false).Step}");
    }
}
