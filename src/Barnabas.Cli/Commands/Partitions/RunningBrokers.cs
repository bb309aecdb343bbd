using Barnabas.Client;

namespace Barnabas.Cli;

/// <summary>
/// The brokers that are running when a command starts. Only a broker itself can report its log directories or change
/// its throttles, and replicas are often moved because a broker is down, so those that are down are skipped.
/// </summary>
internal sealed class RunningBrokers
{
    private readonly HashSet<int>? _ids;
    private readonly Messages _messages;

    private RunningBrokers(IReadOnlyList<BrokerInfo>? brokers, Messages messages)
    {
        All = brokers ?? [];
        _ids = brokers?.Select(static broker => broker.Id).ToHashSet();
        _messages = messages;
    }

    /// <summary>Empty if the client is connected to controllers.</summary>
    public IReadOnlyList<BrokerInfo> All { get; }

    /// <param name="usesControllers">Controllers do not list the brokers; then none is skipped.</param>
    public static async Task<RunningBrokers> ReadAsync(
        KafkaAdmin admin, bool usesControllers, Messages messages, CancellationToken cancellation) =>
        new(
            usesControllers ? null : (await admin.DescribeClusterAsync(cancellation).ConfigureAwait(false)).Brokers,
            messages);

    /// <summary>The error for a broker that cannot get new replicas.</summary>
    public static CommandFailure Unknown(int broker) =>
        new($"Unknown broker id {broker}", ["It is not in the cluster, or it is not running."]);

    public bool Contains(int broker) => _ids?.Contains(broker) != false;

    /// <summary>The running ones of some brokers, each once. Warns about the others.</summary>
    /// <param name="consequence">What it means that a broker is skipped.</param>
    public List<int> Select(IEnumerable<int> brokers, string consequence)
    {
        List<int> distinct = [.. brokers.Distinct()];
        foreach (int broker in distinct.Where(broker => !Contains(broker)))
        {
            _messages.WarningOnce($"Broker {broker} is not running: {consequence}.");
        }

        return distinct.FindAll(Contains);
    }
}
