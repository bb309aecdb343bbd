using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Keeps a client from waiting a whole request timeout for a machine that has fallen silent. While a response is
/// overdue it asks other brokers for the metadata, and it closes the connection once the cluster has given the broker
/// up. The requests are then retried as after any lost connection.
/// </summary>
/// <param name="refresh">Updates the metadata from a broker.</param>
internal sealed class FailoverWatch(
    ClientOptions options,
    BrokerConnections connections,
    SilentBrokers silent,
    Func<ClusterSnapshot> current,
    Func<BrokerInfo, Task> refresh)
{
    // A cluster that is slow for all its clients must not be flooded: after a burst, one request in each interval.
    private const int BurstRequests = 10;

    private static readonly TimeSpan SustainedInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan QuietInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan OverdueInterval = TimeSpan.FromMilliseconds(75);

    private readonly Dictionary<int, Task> _refreshes = [];
    private MonotonicTime _budgetFullAt;

    public async Task RunAsync(CancellationToken closing)
    {
        TimeSpan interval = QuietInterval;
        while (true)
        {
            await Task.Delay(interval, options.Time, closing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (closing.IsCancellationRequested)
            {
                await Task.WhenAll(_refreshes.Values).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return;
            }

            if (AbandonSilent() is { Count: > 0 } suspects)
            {
                Refresh(suspects);
                interval = OverdueInterval;
            }
            else
            {
                interval = QuietInterval;
            }
        }
    }

    /// <summary>Closes the overdue connections to silent brokers, and returns the other brokers with such.</summary>
    public HashSet<int>? AbandonSilent()
    {
        MonotonicTime now = options.Time.Monotonic;
        HashSet<int>? suspects = null;
        foreach ((int broker, ConnectionSlot slot, MonotonicTime since) in connections.Overdue(now))
        {
            if (silent.ShouldAbandon(broker, since, now))
            {
                slot.Abandon();
            }
            else
            {
                (suspects ??= []).Add(broker);
            }
        }

        return suspects;
    }

    private void Refresh(HashSet<int> suspects)
    {
        MonotonicTime now = options.Time.Monotonic;
        // With acks=all every leader waits for a silent follower, so suspects are asked too.
        BrokerInfo? source = current().Brokers.Values
            .Where(broker => _refreshes.GetValueOrDefault(broker.Id) is not { IsCompleted: false })
            .MinBy(broker => (
                suspects.Contains(broker.Id) || silent.Contains(broker.Id, now),
                _refreshes.GetValueOrDefault(broker.Id) is not { IsCompletedSuccessfully: true },
                options.Entropy.NextUInt64()));
        if (source is not null && _budgetFullAt < now + (SustainedInterval * BurstRequests))
        {
            _budgetFullAt = (_budgetFullAt > now ? _budgetFullAt : now) + SustainedInterval;
            // Marks the last failure as observed.
            _ = _refreshes.GetValueOrDefault(source.Id)?.Exception;
            _refreshes[source.Id] = refresh(source);
        }
    }
}
