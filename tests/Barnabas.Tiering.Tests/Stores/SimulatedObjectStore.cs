using Barnabas.Simulation;

namespace Barnabas.Tiering.Tests;

/// <summary>
/// An object store in memory, with faults that follow from the world's seed. It outlives the nodes that share it.
/// A fault happens in one of so many calls, and never with 0.
/// </summary>
internal sealed class SimulatedObjectStore(SimulatedWorld world) : IObjectStore
{
    private readonly SimulatedRandom _random = world.Random.Split();

    public SortedDictionary<string, byte[]> Contents { get; } = new(StringComparer.Ordinal);

    public string Location => "s3://simulated";

    public bool IsDown { get; set; }

    /// <summary>The keys whose reads fail.</summary>
    public HashSet<string> Unreadable { get; } = [];

    public int ThrottlesOneIn { get; set; }

    /// <summary>A write takes effect, but its caller gets an error.</summary>
    public int LosesReplyOneIn { get; set; }

    /// <summary>A slow call times out. If it is a write, it takes effect up to <see cref="DelayMax"/> later.</summary>
    public int SlowOneIn { get; set; }

    public TimeSpan DelayMax { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Only the start of an object is stored or returned, without an error.</summary>
    public int TruncatesOneIn { get; set; }

    /// <summary>A read returns a wrong bit.</summary>
    public int DamagesOneIn { get; set; }

    public long BytesRead { get; private set; }

    /// <summary>Sets the frequency of all faults.</summary>
    public void FailOneIn(int calls) =>
        ThrottlesOneIn = LosesReplyOneIn = SlowOneIn = TruncatesOneIn = DamagesOneIn = calls;

    public void Probe() => Admit(static () => { });

    public void Put(string key, ObjectContent content)
    {
        byte[] bytes = Receive(content);
        Change(() => Contents[key] = bytes);
    }

    public bool PutIfAbsent(string key, ObjectContent content)
    {
        byte[] bytes = Receive(content);
        bool isNew = false;
        Change(() => isNew = Contents.TryAdd(key, bytes));
        return isNew;
    }

    public int Read(string key, long position, Span<byte> destination)
    {
        byte[] bytes = Find(key);
        int count = Truncate((int)Math.Clamp(bytes.Length - position, 0, destination.Length));
        if (count > 0)
        {
            bytes.AsSpan((int)position, count).CopyTo(destination);
            if (_random.OneIn(DamagesOneIn))
            {
                destination[_random.Next(count)] ^= (byte)(1 << _random.Next(8));
            }
        }

        BytesRead += count;
        return count;
    }

    public long SizeOf(string key) => Find(key).Length;

    public IEnumerable<string> List(string prefix)
    {
        Probe();
        return [.. Contents.Keys
            .Where(key => key.StartsWith(prefix, StringComparison.Ordinal))
            .OrderBy(_ => _random.NextUInt64())];
    }

    public void Delete(string key) => Change(() => Contents.Remove(key));

    public void Dispose()
    {
    }

    private int Truncate(int count) => count > 0 && _random.OneIn(TruncatesOneIn) ? _random.Next(count) : count;

    private byte[] Receive(ObjectContent content)
    {
        byte[] bytes = new byte[Truncate((int)content.Length)];
        content.Read(0, bytes);
        return bytes;
    }

    private byte[] Find(string key)
    {
        Probe();
        if (Unreadable.Contains(key))
        {
            throw new StoreException(StoreError.Unavailable, "An internal error.");
        }

        return Contents.GetValueOrDefault(key) ?? throw new StoreException(StoreError.NotFound, $"No object {key}.");
    }

    private void Change(Action effect)
    {
        Admit(effect);
        effect();
        if (_random.OneIn(LosesReplyOneIn))
        {
            throw new StoreException(StoreError.Unavailable, "The reply was lost.");
        }
    }

    private void Admit(Action lateEffect)
    {
        if (IsDown)
        {
            throw new StoreException(StoreError.Unavailable, "The store is down.");
        }

        if (_random.OneIn(ThrottlesOneIn))
        {
            throw new StoreException(StoreError.Throttled, "Too many requests.");
        }

        if (_random.OneIn(SlowOneIn))
        {
            world.After(_random.Between(TimeSpan.Zero, DelayMax), lateEffect);
            throw new StoreException(StoreError.Unavailable, "The call timed out.");
        }
    }
}
