namespace Barnabas.Client.Hosting;

/// <summary>
/// Restarts the work of a hosted service after a failure, with a delay that doubles from 1 s up to 1 min.
/// </summary>
internal sealed class RestartLoop(ClientLog log, TimeProvider time)
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromMinutes(1);

    private volatile Failure? _last;

    /// <summary>
    /// Why the work waits for its restart, or had to be restarted a moment ago; null if it has run for longer than the
    /// last delay. May be read on any thread.
    /// </summary>
    public Exception? Interruption =>
        _last is { } last && (last.Restarted is not { } restarted || time.GetElapsedTime(restarted) <= last.Delay)
            ? last.Error
            : null;

    /// <summary>
    /// Returns when <paramref name="stop"/> is cancelled; throws when the client fails with a fatal error, or when a
    /// record stops the consumer.
    /// </summary>
    /// <param name="work">The work.</param>
    /// <param name="stop">Ends the work.</param>
    /// <param name="hasAdvanced">
    /// Returns whether the last failure is one that did not occur before, so that the delay is reset; null if only
    /// elapsed time resets it.
    /// </param>
    /// <param name="idle">
    /// Called instead of the work during a delay, with what is left of it; null if nothing has to go on.
    /// </param>
    public async Task RunAsync(
        Func<CancellationToken, Task> work,
        CancellationToken stop,
        Func<bool>? hasAdvanced = null,
        Func<TimeSpan, CancellationToken, Task>? idle = null)
    {
        TimeSpan delay = FirstDelay;
        while (true)
        {
            long began = time.GetTimestamp();
            try
            {
                await work(stop).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception error) when (error is not (KafkaException { IsFatal: true } or ConsumerStoppedException))
            {
                // The work ran long enough before it failed, or has passed what failed before.
                bool startsAnew = time.GetElapsedTime(began) > 2 * delay | hasAdvanced?.Invoke() == true;
                delay = startsAnew ? FirstDelay : delay;
                _last = new Failure(error, delay);
                log.HandlingFailed(error, delay);
            }

            await WaitAsync(delay, idle ?? PauseAsync, stop).ConfigureAwait(false);
            _last = _last is { } last ? last with { Restarted = time.GetTimestamp() } : null;
            delay = TimeSpan.FromTicks(Math.Min(2 * delay.Ticks, LongestDelay.Ticks));
        }
    }

    private async Task WaitAsync(TimeSpan delay, Func<TimeSpan, CancellationToken, Task> idle, CancellationToken stop)
    {
        long began = time.GetTimestamp();
        TimeSpan left = delay;
        while (left > TimeSpan.Zero)
        {
            try
            {
                await idle(left, stop).ConfigureAwait(false);
                return;
            }
            catch (Exception error) when (!stop.IsCancellationRequested
                && error is not (KafkaException { IsFatal: true } or ConsumerStoppedException))
            {
                // Also what an assignor of the application throws.
                left = delay - time.GetElapsedTime(began);
                log.HandlingFailed(error, left);
            }

            // The same error may come at once again.
            await PauseAsync(left < FirstDelay ? left : FirstDelay, stop).ConfigureAwait(false);
            left = delay - time.GetElapsedTime(began);
        }
    }

    private Task PauseAsync(TimeSpan length, CancellationToken stop) =>
        Task.Delay(length > TimeSpan.Zero ? length : TimeSpan.Zero, time, stop);

    /// <param name="Error">The reason.</param>
    /// <param name="Delay">How long the work waits.</param>
    /// <param name="Restarted">The timestamp of the restart; null before.</param>
    private sealed record Failure(Exception Error, TimeSpan Delay, long? Restarted = null);
}
