using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Coordination;

/// <summary>
/// The share coordinator (KIP-932): stores which records of each share partition have been delivered, in
/// <c>__share_group_state</c>. The caller is responsible for authorization.
/// </summary>
public sealed class ShareCoordinator : ICoordinatorPartitions
{
    /// <summary>Operations that arrive together share an append up to this size.</summary>
    private const int AppendBytesMax = 256 * 1024;

    private readonly ICoordinatorLog _log;
    private readonly TimeProvider _time;
    private readonly CoordinatorRuntime<ShareStateShard> _runtime;
    private readonly CoordinatorDriver<ShareStateShard> _driver;

    // The operations that were added, by partition, and the partitions that have some.
    private readonly List<ShareStateOperation>?[] _added;
    private readonly Queue<int> _busy = new();

    /// <param name="mailbox">Runs the coordinator; nothing on it may block.</param>
    /// <param name="loader">A blocking mailbox with one thread, for reading and pruning logs.</param>
    public ShareCoordinator(
        ShareCoordinatorOptions options,
        ICoordinatorLog log,
        ICoordinatorTopics topics,
        ICoordinatorEvents events,
        TimeProvider time,
        IMailbox mailbox,
        IMailbox loader)
    {
        _log = log;
        _time = time;
        _added = new List<ShareStateOperation>?[options.StateTopicPartitions];
        Counters = new ShareCoordinatorCounters(options.StateTopicPartitions);
        var settings = new CoordinatorSettings<ShareStateShard>(
            "__share_group_state",
            log,
            context => new ShareStateShard(
                context, options, log, topics, Counters, letters => OnDiscarded?.Invoke(letters)),
            options.Codecs,
            options.WriteTimeout,
            RuntimeCounters,
            events);
        _runtime = new CoordinatorRuntime<ShareStateShard>(settings, options.StateTopicPartitions, time.Monotonic);
        _driver = new CoordinatorDriver<ShareStateShard>(
            _runtime,
            time,
            mailbox,
            loader,
            jobs: loader,
            new CoordinatorLoader<ShareStateShard>(settings, options.LoadBufferBytesMax));
    }

    public CoordinatorCounters RuntimeCounters { get; } = new();

    public ShareCoordinatorCounters Counters { get; }

    /// <summary>Called on the mailbox when a reset or deletion that discards dead letters is committed.</summary>
    public Action<DiscardedDeadLetters>? OnDiscarded { get; init; }

    public int PartitionCount => _added.Length;

    /// <summary>
    /// Starts serving. Before that, and after <see cref="Stop"/>, operations fail with COORDINATOR_NOT_AVAILABLE.
    /// </summary>
    public void Start() => _driver.Start();

    /// <summary>Answers all waiting operations with NOT_COORDINATOR and unloads all partitions.</summary>
    public void Stop() => _driver.Stop();

    public void OnLeadershipGained(int partition, LeaderEpoch epoch) => _driver.OnLeadershipGained(partition, epoch);

    public void OnLeadershipLost(int partition, LeaderEpoch epoch) => _driver.OnLeadershipLost(partition, epoch);

    public void OnDeleted() => _driver.OnDeleted();

    public void OnHighWatermark(int partition, LeaderEpoch epoch, Offset highWatermark) =>
        _driver.OnHighWatermark(partition, epoch, highWatermark);

    public void OnOtherTopicsDeleted()
    {
        for (int partition = 0; partition < PartitionCount; partition++)
        {
            _driver.Submit(new DropShareTopicsCall(partition));
        }
    }

    /// <summary>True if the next execution will also do periodic work, which can take long. From the mailbox.</summary>
    public bool HasTimersDue(MonotonicTime now) => _runtime.Wake <= now;

    /// <summary>Adds an operation to those of the next <see cref="Execute"/>. Only from the mailbox.</summary>
    /// <param name="partition">See <see cref="SharePartitionKey.StatePartition"/>.</param>
    public void Add(int partition, ShareStateOperation operation)
    {
        if (_added[partition] is not { } operations)
        {
            _added[partition] = operations = new(capacity: 1);
            _busy.Enqueue(partition);
        }

        operations.Add(operation);
    }

    /// <summary>
    /// Executes the operations that were added, in their order. Some may complete before it returns. Only from the
    /// mailbox.
    /// </summary>
    public void Execute()
    {
        while (_busy.TryDequeue(out int partition))
        {
            List<ShareStateOperation> operations = _added[partition]!;
            _added[partition] = null;
            int bytesMax = Math.Min(AppendBytesMax, _log.MaxBatchBytes(partition) - RecordBatch.HeaderSize);
            for (int next = 0; next < operations.Count;)
            {
                ShareStateCall call = new(partition, operations, next, bytesMax, _time, Counters, OnDiscarded);
                _driver.Execute(call);
                next = call.End;
            }
        }
    }
}
