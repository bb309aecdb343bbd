namespace Barnabas.WebConsole;

/// <summary>Limits the searches, live views and exports that run at once [I-126]. Thread-safe.</summary>
internal sealed class StreamLimiter
{
    public const int StreamsPerUserMax = 4;

    private const int StreamsMax = 16;

    private readonly Lock _lock = new();
    private readonly List<string?> _users = [];

    public async Task RunAsync(UserSession session, Func<Task> work)
    {
        lock (_lock)
        {
            if (_users.Count >= StreamsMax || _users.Count(user => user == session.User) >= StreamsPerUserMax)
            {
                throw new ApiException(
                    ApiError.Limit,
                    $"At most {StreamsPerUserMax} searches, live views and exports run at once for a user, and "
                    + $"{StreamsMax} in all. Stop one first.");
            }

            _users.Add(session.User);
        }

        try
        {
            await work();
        }
        finally
        {
            lock (_lock)
            {
                _users.Remove(session.User);
            }
        }
    }
}
