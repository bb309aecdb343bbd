namespace Barnabas.Client.SchemaRegistry;

/// <summary>
/// Caches responses that never change. Concurrent calls for the same key share one request. Failures are not cached.
/// Thread-safe.
/// </summary>
internal sealed class ResponseCache<TKey, TResponse>(int max)
    where TKey : notnull
{
    private readonly Lock _gate = new();
    private readonly Dictionary<TKey, Task<TResponse>> _responses = [];

    public Task<TResponse> GetAsync(TKey key, Func<Task<TResponse>> send, CancellationToken cancellation)
    {
        Task<TResponse>? response;
        lock (_gate)
        {
            if (!_responses.TryGetValue(key, out response) || response.IsFaulted || response.IsCanceled)
            {
                if (_responses.Count >= max)
                {
                    // Applications rarely use this many schemas. Entries that are still needed cost one request each.
                    _responses.Clear();
                }

                _responses[key] = response = send();
            }
        }

        return response.WaitAsync(cancellation);
    }

    public void Remove(Func<TKey, bool> isOutdated)
    {
        lock (_gate)
        {
            _responses.Keys.Where(isOutdated).ToList().ForEach(key => _responses.Remove(key));
        }
    }
}
