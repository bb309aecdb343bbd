using Barnabas.Protocol;

namespace Barnabas.Operations;

/// <summary>
/// Finds the voters that run now. The leader's record of their last fetches is not enough, because a voter that has
/// stopped looks healthy for some seconds. So each must be seen to fetch again, and to have stored what was committed:
/// one with a full disk still fetches.
/// </summary>
internal static class VoterConfirmation
{
    /// <summary>A fetch that waits at the leader is counted again when it ends, even if its sender has gone.</summary>
    private const long FetchWaitMs = 600;

    /// <summary>For the same reason, and in case the leader was slow to end that fetch.</summary>
    private const int FetchesMin = 2;

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <param name="first">The response from which on fetches count.</param>
    /// <returns>
    /// The ids of the voters that have fetched since, and of the leader, with whether their disk is full now.
    /// </returns>
    public static async Task<IReadOnlyDictionary<int, bool>> AwaitAsync(
        Func<Deadline, Task<NodeResult<DescribeQuorumResponse>>> describe,
        DescribeQuorumResponse first,
        TimeProvider time,
        Deadline deadline)
    {
        Dictionary<int, bool> confirmed = [];
        if (QuorumReader.Find(first) is not { } began)
        {
            return confirmed;
        }

        long fromMs = QuorumReader.NowOf(began) + FetchWaitMs;
        Dictionary<int, HashSet<long>> fetches = [];
        DescribeQuorumResponse.PartitionData? quorum = began;
        while (quorum?.LeaderEpoch == began.LeaderEpoch)
        {
            foreach (DescribeQuorumResponse.ReplicaState voter in quorum.CurrentVoters)
            {
                HashSet<long> seen = fetches[voter.ReplicaId] = fetches.GetValueOrDefault(voter.ReplicaId) ?? [];
                // Each response converts the time again, so it may differ by a few milliseconds.
                if (!seen.Any(ms => Math.Abs(ms - voter.LastFetchTimestamp) < 10))
                {
                    seen.Add(voter.LastFetchTimestamp);
                }

                if (voter.ReplicaId == quorum.LeaderId
                    || (seen.Count > FetchesMin && voter.LastFetchTimestamp > fromMs
                        && voter.LogEndOffset >= began.HighWatermark))
                {
                    confirmed[voter.ReplicaId] = voter.IsDiskFull;
                }
            }

            if (QuorumReader.Voters(first, quorum).All(voter => voter.IsSilent || confirmed.ContainsKey(voter.Id)))
            {
                return confirmed;
            }

            await Task.Delay(Interval, time, deadline.Cancellation).ConfigureAwait(false);
            if (deadline.Token.IsCancellationRequested)
            {
                return confirmed;
            }

            quorum = QuorumReader.Find((await describe(deadline).ConfigureAwait(false)).Response);
        }

        // The leader has changed or does not answer, perhaps because it has just been stopped.
        confirmed.Remove(began.LeaderId);
        return confirmed;
    }
}
