namespace Barnabas.Streams;

/// <summary>
/// Queries of a worker's stores, queued until the worker is between two records or waits for the cluster.
/// </summary>
/// <param name="storesOf">Returns the stores that match a query.</param>
internal sealed class WorkerQueries(Func<StoreQuery, IEnumerable<(TaskId Task, StateStore Store)>> storesOf)
{
    private readonly Lock _gate = new();
    private Queue<Action<bool>>? _waiting = new();
    private TaskCompletionSource? _arrival;
    private volatile bool _areWaiting;

    /// <summary>Queues a query. Returns the results by partition.</summary>
    /// <param name="query">The stores to read.</param>
    /// <param name="read">Reads one of them.</param>
    /// <param name="cancellation">If cancelled while the query is queued, no store is read for it.</param>
    public Task<List<(int Partition, TResult Result)>> QueryAsync<TResult>(
        StoreQuery query, Func<StateStore, TResult> read, CancellationToken cancellation)
    {
        TaskCompletionSource<List<(int Partition, TResult Result)>> completion =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_waiting is null)
            {
                return Task.FromResult<List<(int Partition, TResult Result)>>([]);
            }

            _waiting.Enqueue(isClosed =>
            {
                if (cancellation.IsCancellationRequested)
                {
                    completion.SetCanceled(cancellation);
                    return;
                }

                try
                {
                    completion.SetResult([.. (isClosed ? [] : storesOf(query))
                        .Select(found => (found.Task.Partition, read(found.Store)))]);
                }
                catch (Exception failure)
                {
                    // The error goes to the caller of the query, not to the worker.
                    completion.SetException(failure);
                }
            });
            _areWaiting = true;
            _arrival?.SetResult();
            _arrival = null;
        }

        return completion.Task;
    }

    /// <summary>Answers the queued queries. Costs nothing without any, so it can be called for each record.</summary>
    public void Run()
    {
        while (_areWaiting && TakeNext() is { } query)
        {
            query(false);
        }
    }

    /// <summary>
    /// Waits for a request to the cluster, and answers queries meanwhile. The request must not use tasks or stores.
    /// </summary>
    public async Task RunUntilAsync(Task request)
    {
        while (!request.IsCompleted)
        {
            Run();
            await Task.WhenAny(request, NextArrival()).ConfigureAwait(false);
        }

        await request.ConfigureAwait(false);
    }

    /// <summary>Completes all queued and later queries without results.</summary>
    public void Close()
    {
        Queue<Action<bool>>? left;
        lock (_gate)
        {
            left = _waiting;
            _waiting = null;
        }

        while (left is not null && left.TryDequeue(out Action<bool>? query))
        {
            query(true);
        }
    }

    /// <summary>Completes when a query is waiting.</summary>
    private Task NextArrival()
    {
        lock (_gate)
        {
            return _areWaiting
                ? Task.CompletedTask
                : (_arrival ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    private Action<bool>? TakeNext()
    {
        lock (_gate)
        {
            if (_waiting is not null && _waiting.TryDequeue(out Action<bool>? query))
            {
                return query;
            }

            _areWaiting = false;
            return null;
        }
    }
}
