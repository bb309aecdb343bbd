namespace Barnabas.Platform;

/// <summary>
/// Decides whether a reactor without work polls for a moment before it sleeps. On some machines sleeping and waking up
/// takes about 50 µs, and a client that sends its next request as soon as it has the response is faster than that. A
/// pure function of the results of previous sleeps and polls.
/// </summary>
/// <remarks>
/// It polls only while two conditions hold. Sleeps are short enough to be worth polling, and longer than a switch to
/// another thread on the same processor, which polling would only delay. And four polls of five succeed: a failed one
/// is followed by many sleeps, so that unsuccessful polling costs little.
/// </remarks>
internal struct IdleSpin
{
    private const long SleepTicksMin = 30 * TimeSpan.TicksPerMicrosecond;
    private const long SleepTicksMax = 150 * TimeSpan.TicksPerMicrosecond;
    private const long LookTicksMax = 50 * TimeSpan.TicksPerMicrosecond;
    private const int Enough = 8;
    private const int Most = 16;
    private const int FailureCost = 4;
    private const int AfterFailures = -64;
    private const int LooksBetweenSleeps = 256;

    // Polls while it is at least Enough. Suitable sleeps raise it to Enough, successful polls up to Most.
    private int _promise;
    private int _looks;

    /// <summary>
    /// The time that sleeping and waking up takes: giving up after it costs at most twice the optimum.
    /// </summary>
    public static TimeSpan LookMax => new(LookTicksMax);

    /// <summary>
    /// Occasionally false in any case, because only a sleep shows what sleeping costs at the moment.
    /// </summary>
    public readonly bool IsWorthwhile => _promise >= Enough && _looks < LooksBetweenSleeps;

    /// <summary>Records how long the reactor slept until the next event.</summary>
    public void Slept(TimeSpan sleep)
    {
        _looks = 0;
        if (sleep.Ticks is < SleepTicksMin or > SleepTicksMax)
        {
            _promise = Math.Min(_promise, 0);
        }
        else if (_promise < Enough)
        {
            _promise++;
        }
    }

    /// <summary>
    /// A file was sent. The client's next request comes when it has read that, and polling until then would nearly
    /// double the CPU of a fetch.
    /// </summary>
    public void SentFile() => _promise = Math.Min(_promise, 0);

    /// <summary>Records the result of a poll.</summary>
    public void Looked(bool found)
    {
        _looks++;
        _promise = found ? Math.Min(_promise + 1, Most) : _promise - FailureCost;
        if (_promise < Enough)
        {
            _promise = AfterFailures;
        }
    }
}
