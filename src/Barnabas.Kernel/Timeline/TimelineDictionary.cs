using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Barnabas.Kernel;

/// <summary>
/// A dictionary that can be read as of any snapshot of its registry and restored with
/// <see cref="SnapshotRegistry.RevertTo"/>. Values must be replaced, not modified, for old snapshots to keep the old
/// state. Not thread-safe. The order of enumeration is undefined: sort what is sent to others.
/// </summary>
/// <remarks>
/// The newest version of a value is in the table itself, so that millions of them are not as many objects. Stamps
/// decrease strictly from version to version: there is at most one per snapshot, and a second write between two
/// snapshots replaces the first. The absence of a value is stored only while there are older versions.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TimelineDictionary<TKey, TValue>
    where TKey : notnull
{
    private readonly SnapshotRegistry _registry;
    private readonly Dictionary<TKey, Slot> _slots;

    /// <param name="registry">Its snapshots include this dictionary.</param>
    /// <param name="comparer">Null for the default one.</param>
    /// <param name="capacity">For how many keys there is room at first.</param>
    public TimelineDictionary(
        SnapshotRegistry registry, IEqualityComparer<TKey>? comparer = null, int capacity = 0)
    {
        _registry = registry;
        _slots = new Dictionary<TKey, Slot>(capacity, comparer);
    }

    /// <summary>How many keys the latest state has.</summary>
    public int Count { get; private set; }

    public bool ContainsKey(TKey key, long epoch = SnapshotRegistry.Latest) => TryGetValue(key, out _, epoch);

    /// <summary>Reads the latest state, or the state a snapshot saw. That snapshot must exist.</summary>
    public bool TryGetValue(
        TKey key, [MaybeNullWhen(false)] out TValue value, long epoch = SnapshotRegistry.Latest)
    {
        ref readonly Slot slot = ref CollectionsMarshal.GetValueRefOrNullRef(_slots, key);
        if (!Unsafe.IsNullRef(in slot))
        {
            return TryRead(slot, epoch, out value);
        }

        value = default;
        return false;
    }

#if NET9_0_OR_GREATER
    /// <summary>Reads the latest state by another form of the key, such as a span for a string.</summary>
    public bool TryGetLatest<TAlternate>(TAlternate key, [MaybeNullWhen(false)] out TValue value)
        where TAlternate : notnull, allows ref struct
    {
        if (_slots.GetAlternateLookup<TAlternate>().TryGetValue(key, out Slot slot))
        {
            return TryRead(slot, SnapshotRegistry.Latest, out value);
        }

        value = default;
        return false;
    }
#endif

    /// <summary>True if the key is new.</summary>
    public bool Set(TKey key, TValue value)
    {
        int before = Count;
        Write(key, present: true, value);
        return Count > before;
    }

    public bool Remove(TKey key)
    {
        if (!ContainsKey(key))
        {
            return false;
        }

        Write(key, present: false, default!);
        return true;
    }

    /// <summary>The pairs of the latest state, or of a snapshot. The dictionary must not change meanwhile.</summary>
    public IEnumerable<KeyValuePair<TKey, TValue>> Entries(long epoch = SnapshotRegistry.Latest)
    {
        foreach ((TKey key, Slot slot) in _slots)
        {
            if (TryRead(slot, epoch, out TValue? value))
            {
                yield return new KeyValuePair<TKey, TValue>(key, value);
            }
        }
    }

    /// <summary>Returns the memory that is kept for further keys.</summary>
    public void TrimExcess() => _slots.TrimExcess();

    private bool TryRead(in Slot slot, long epoch, [MaybeNullWhen(false)] out TValue value)
    {
        Invariant.That(epoch == SnapshotRegistry.Latest || _registry.Has(epoch));
        if (slot.Stamp < epoch)
        {
            value = slot.Value;
            return slot.IsPresent;
        }

        TimelineVersion<TValue>? version = slot.Older;
        while (version is not null && version.Stamp >= epoch)
        {
            version = version.Older;
        }

        value = version is null ? default : version.Value;
        return version is { IsPresent: true };
    }

    private void Write(TKey key, bool present, TValue value)
    {
        ref Slot slot = ref CollectionsMarshal.GetValueRefOrAddDefault(_slots, key, out bool exists);
        long stamp = _registry.Stamp;
        if (!exists || slot.Stamp < stamp)
        {
            if (exists)
            {
                Keep(ref slot);
            }

            slot.Stamp = stamp;
            Note(key);
        }

        Count += (present ? 1 : 0) - (slot.IsPresent ? 1 : 0);
        slot.IsPresent = present;
        slot.Value = value;
        RemoveIfForgettable(key, slot);
    }

    /// <summary>Snapshots still see what is in the slot now.</summary>
    private void Keep(ref Slot slot)
    {
        TimelineVersion<TValue> older = _registry.Pool<TimelineVersion<TValue>>().Rent();
        older.Stamp = slot.Stamp;
        older.IsPresent = slot.IsPresent;
        older.Value = slot.Value;
        older.Older = slot.Older;
        slot.Older = older;
    }

    /// <summary>The newest snapshot has to know what was changed since.</summary>
    private void Note(TKey key)
    {
        if (_registry.Count > 0)
        {
            Change change = _registry.Pool<Change>().Rent();
            change.Owner = this;
            change.Key = key;
            _registry.Touch(change);
        }
    }

    private void Revert(TKey key, long epoch)
    {
        ref Slot slot = ref CollectionsMarshal.GetValueRefOrNullRef(_slots, key);
        if (Unsafe.IsNullRef(ref slot))
        {
            return;
        }

        bool was = slot.IsPresent;
        while (slot.Stamp >= epoch && slot.Older is { } older)
        {
            slot = new Slot
            {
                Stamp = older.Stamp,
                IsPresent = older.IsPresent,
                Value = older.Value,
                Older = older.Older,
            };
            Return(older);
        }

        if (slot.Stamp >= epoch)
        {
            slot.IsPresent = false;
        }

        Count += (slot.IsPresent ? 1 : 0) - (was ? 1 : 0);
        RemoveIfForgettable(key, slot);
    }

    private void Prune(TKey key, long oldest)
    {
        ref Slot slot = ref CollectionsMarshal.GetValueRefOrNullRef(_slots, key);
        if (Unsafe.IsNullRef(ref slot))
        {
            return;
        }

        if (slot.Stamp < oldest)
        {
            ReturnAll(slot.Older);
            slot.Older = null;
        }
        else
        {
            TimelineVersion<TValue>? version = slot.Older;
            while (version is not null && version.Stamp >= oldest)
            {
                version = version.Older;
            }

            ReturnAll(version?.Older);
            version?.Older = null;
        }

        RemoveIfForgettable(key, slot);
    }

    private void RemoveIfForgettable(TKey key, in Slot slot)
    {
        if (!slot.IsPresent && slot.Older is null)
        {
            _slots.Remove(key);
        }
    }

    private void ReturnAll(TimelineVersion<TValue>? version)
    {
        while (version is not null)
        {
            TimelineVersion<TValue>? older = version.Older;
            Return(version);
            version = older;
        }
    }

    private void Return(TimelineVersion<TValue> version)
    {
        version.Value = default!;
        version.Older = null;
        _registry.Pool<TimelineVersion<TValue>>().Return(version);
    }

    private struct Slot
    {
        public TValue Value;
        public TimelineVersion<TValue>? Older;

        // The stamp and, in the lowest bit, whether there is a value: a field for that alone would take eight bytes.
        private long _state;

        public long Stamp
        {
            readonly get => _state >> 1;
            set => _state = (value << 1) | (_state & 1);
        }

        public bool IsPresent
        {
            readonly get => (_state & 1) != 0;
            set => _state = (_state & ~1L) + (value ? 1 : 0);
        }
    }

    private sealed class Change : TimelineChange
    {
        public TimelineDictionary<TKey, TValue>? Owner { get; set; }

        public TKey? Key { get; set; }

        public override void Revert(long epoch)
        {
            Owner!.Revert(Key!, epoch);
            Free();
        }

        public override void Prune(long oldest)
        {
            Owner!.Prune(Key!, oldest);
            Free();
        }

        private void Free()
        {
            TimelinePool<Change> pool = Owner!._registry.Pool<Change>();
            Owner = null;
            Key = default;
            pool.Return(this);
        }
    }
}
