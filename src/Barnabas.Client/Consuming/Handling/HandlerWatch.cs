using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Knows which record each handler is working on and since when, and reports those that take longer than
/// <c>max.poll.interval.ms</c>. Guarded by the lock of its owner.
/// </summary>
/// <param name="options">The options of the consumer.</param>
/// <param name="limit">How long a handler may take.</param>
/// <param name="control">Receives reports of whether a handler is stuck.</param>
/// <param name="slots">The number of handlers that can run at once.</param>
internal sealed class HandlerWatch(ClientOptions options, TimeSpan limit, HandlerControl control, int slots)
{
    private readonly Slot[] _slots = new Slot[slots];
    private int _stuck;

    public bool IsAnyStuck => _stuck > 0;

    public bool AreAllStuck => _stuck == _slots.Length;

    public bool IsStuck(int slot) => _slots[slot].IsStuck;

    /// <summary>
    /// Starts a timer for <see cref="FindStuck"/> that does not need the thread pool, which handlers may have
    /// exhausted.
    /// </summary>
    /// <param name="check">Must be short.</param>
    /// <param name="intervalMax">The longest time between two calls that the owner can use.</param>
    public ITimer StartTimer(Action check, TimeSpan intervalMax)
    {
        TimeSpan period = TimeSpan.FromMilliseconds(
            Math.Clamp(Math.Min(limit.TotalMilliseconds / 4, intervalMax.TotalMilliseconds), 50, 500));
        using (CallerContext.Leave())
        {
            return OwnThreadTime.For(options.Time).CreateTimer(
                static state => ((Action)state!)(), check, period, period);
        }
    }

    public void Begin(int slot, TopicPartition partition, Offset offset, MonotonicTime now) =>
        _slots[slot] = new Slot { Partition = partition, Offset = offset, Began = now, IsRunning = true };

    /// <summary>Returns true if this was the last handler that was stuck.</summary>
    public bool End(int slot)
    {
        _slots[slot].IsRunning = false;
        if (!_slots[slot].IsStuck)
        {
            return false;
        }

        _slots[slot].IsStuck = false;
        _stuck--;
        Publish();
        return _stuck == 0;
    }

    /// <summary>Reports the handlers that have exceeded the limit since the last call; returns their slots.</summary>
    /// <param name="consequence">What the consumer does about it, for the event.</param>
    public IReadOnlyList<int> FindStuck(string consequence)
    {
        MonotonicTime now = options.Time.Monotonic;
        List<int>? found = null;
        for (int i = 0; i < _slots.Length; i++)
        {
            ref Slot slot = ref _slots[i];
            if (slot.IsRunning && !slot.IsStuck && now - slot.Began > limit)
            {
                slot.IsStuck = true;
                _stuck++;
                (found ??= []).Add(i);
                Publish();
                options.Raise(ClientEvent.HandlerStuck(slot.Partition, $"{Describe(slot)}; {consequence}"));
            }
        }

        return found ?? [];
    }

    /// <summary>Reports the handlers that are still running when nobody waits for them any more.</summary>
    public void ReportAbandoned()
    {
        foreach (Slot slot in _slots.Where(static slot => slot.IsRunning))
        {
            options.Raise(ClientEvent.HandlerAbandoned(slot.Partition, slot.Offset));
        }
    }

    private void Publish() =>
        control.Stuck = _stuck == 0 ? null : Describe(Array.Find(_slots, static slot => slot.IsStuck));

    private string Describe(in Slot slot) =>
        $"The handler for {slot.Partition} at offset {slot.Offset} has not returned within "
        + $"{limit.TotalMilliseconds} ms (max.poll.interval.ms)";

    private struct Slot
    {
        public TopicPartition Partition;
        public Offset Offset;
        public MonotonicTime Began;
        public bool IsRunning;
        public bool IsStuck;
    }
}
