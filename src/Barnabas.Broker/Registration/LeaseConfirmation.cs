using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Until when a broker may consider its leaderships current. A process that was paused, or cut off from the controller,
/// may have been replaced meanwhile; when it is in contact again, it still needs some time to learn that from the
/// metadata.
/// </summary>
/// <param name="interval"><c>broker.heartbeat.interval.ms</c>.</param>
internal sealed class LeaseConfirmation(TimeSpan interval)
{
    private MonotonicTime _currentFrom;
    private MonotonicTime _nextDue;
    private bool _wasUnfenced;

    /// <summary>
    /// The process was registered. Once it is unfenced, its metadata contain the registration, and so the end of all
    /// earlier leaderships.
    /// </summary>
    public void OnRegistered() => _wasUnfenced = false;

    /// <summary>To be called after each heartbeat that the controller has accepted.</summary>
    /// <param name="sentAt">
    /// When it was sent; the response may have waited while this process was paused.
    /// </param>
    /// <returns>Null if the broker is fenced, or if the contact was interrupted less than an interval ago.</returns>
    public MonotonicTime? OnHeartbeat(MonotonicTime sentAt, bool isFenced)
    {
        if (!_wasUnfenced)
        {
            _currentFrom = sentAt;
            _wasUnfenced = !isFenced;
        }
        else if (sentAt > _nextDue)
        {
            _currentFrom = sentAt + interval;
        }

        _nextDue = sentAt + (2 * interval);
        return !isFenced && sentAt >= _currentFrom ? _nextDue : null;
    }
}
