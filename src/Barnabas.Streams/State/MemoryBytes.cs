using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Barnabas.Streams;

/// <summary>
/// Ordered bytes in managed memory: a sorted list of blocks of up to 128 sorted keys. A search compares 8 bytes of each
/// key as a number, and the keys themselves only if those are equal. These 8 bytes, the prefix of a key, are the first
/// ones in which keys differ: those with which all keys begin are left out.
/// </summary>
internal sealed class MemoryBytes : IOrderedBytes
{
    private const int BlockKeys = 128;

    /// <summary>The blocks in key order. Only the first one can be empty.</summary>
    private readonly List<Block> _blocks = [new Block()];

    /// <summary>
    /// The prefix of the first key of each block. A search through them stays in the processor's cache.
    /// </summary>
    private readonly List<ulong> _prefixes = [0];

    /// <summary>The bytes with which all keys begin.</summary>
    private byte[] _start = [];

    private int _version;

    public long Count { get; private set; }

    public byte[]? Get(ReadOnlySpan<byte> key)
    {
        if (!key.StartsWith(_start))
        {
            return null;
        }

        ulong prefix = PrefixOf(key);
        Block block = _blocks[FindBlock(prefix, key)];
        int index = block.Find(prefix, key);
        return index >= 0 ? block.Values[index] : null;
    }

    public byte[]? Exchange(byte[] key, byte[]? value)
    {
        if (Count == 0 || !key.AsSpan().StartsWith(_start))
        {
            if (value is null)
            {
                return null;
            }

            AdaptStart(key);
        }

        ulong prefix = PrefixOf(key);
        int at = FindBlock(prefix, key);
        Block block = _blocks[at];
        int index = block.Find(prefix, key);
        if (index < 0)
        {
            if (value is not null)
            {
                Insert(at, ~index, prefix, key, value);
            }

            return null;
        }

        byte[] before = block.Values[index];
        if (value is null)
        {
            Remove(at, index);
        }
        else
        {
            block.Values[index] = value;
        }

        return before;
    }

    public IEnumerable<KeyValuePair<byte[], byte[]>> Scan(byte[]? from, byte[]? until, bool backward = false) =>
        backward ? ScanBackward(from, until) : ScanForward(from, until);

    public void Clear()
    {
        _blocks.Clear();
        _blocks.Add(new Block());
        _prefixes.Clear();
        _prefixes.Add(0);
        _version++;
        Count = 0;
    }

    private IEnumerable<KeyValuePair<byte[], byte[]>> ScanForward(byte[]? from, byte[]? until)
    {
        (int at, int index) = from is null ? (0, 0) : Seek(from);
        int version = _version;
        while (true)
        {
            if (index >= _blocks[at].Count)
            {
                if (++at >= _blocks.Count)
                {
                    yield break;
                }

                index = 0;
                continue;
            }

            Block block = _blocks[at];
            byte[] key = block.Keys[index];
            if (until is not null && key.AsSpan().SequenceCompareTo(until) >= 0)
            {
                yield break;
            }

            yield return new KeyValuePair<byte[], byte[]>(key, block.Values[index]);
            index++;
            if (version != _version)
            {
                version = _version;
                (at, index) = Seek(key);
                Block found = _blocks[at];
                if (index < found.Count && found.Keys[index].AsSpan().SequenceEqual(key))
                {
                    index++;
                }
            }
        }
    }

    private IEnumerable<KeyValuePair<byte[], byte[]>> ScanBackward(byte[]? from, byte[]? until)
    {
        (int at, int index) = until is null ? (_blocks.Count - 1, _blocks[^1].Count) : Seek(until);
        int version = _version;
        while (true)
        {
            if (--index < 0)
            {
                if (--at < 0)
                {
                    yield break;
                }

                index = _blocks[at].Count;
                continue;
            }

            Block block = _blocks[at];
            byte[] key = block.Keys[index];
            if (from is not null && key.AsSpan().SequenceCompareTo(from) < 0)
            {
                yield break;
            }

            yield return new KeyValuePair<byte[], byte[]>(key, block.Values[index]);
            if (version != _version)
            {
                version = _version;
                (at, index) = Seek(key);
            }
        }
    }

    /// <summary>The position of the first key that is not less than this one; may be the end of a block.</summary>
    private (int Block, int Index) Seek(ReadOnlySpan<byte> key)
    {
        if (!key.StartsWith(_start))
        {
            return key.SequenceCompareTo(_start) < 0 ? (0, 0) : (_blocks.Count - 1, _blocks[^1].Count);
        }

        ulong prefix = PrefixOf(key);
        int at = FindBlock(prefix, key);
        int index = _blocks[at].Find(prefix, key);
        return (at, index < 0 ? ~index : index);
    }

    /// <summary>The index of the last block whose first key is not greater than this one; 0 if there is none.</summary>
    private int FindBlock(ulong prefix, ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<ulong> prefixes = CollectionsMarshal.AsSpan(_prefixes);
        int low = 1;
        int high = prefixes.Length - 1;
        while (low <= high)
        {
            int middle = (low + high) >>> 1;
            ulong first = prefixes[middle];
            if (first < prefix || (first == prefix && _blocks[middle].Compare(0, prefix, key) <= 0))
            {
                low = middle + 1;
            }
            else
            {
                high = middle - 1;
            }
        }

        return low - 1;
    }

    private void Insert(int at, int index, ulong prefix, byte[] key, byte[] value)
    {
        Block block = _blocks[at];
        if (block.Count == BlockKeys)
        {
            // If keys are appended in ascending order, full blocks stay full; otherwise a full block is split in half.
            int kept = index == BlockKeys && at == _blocks.Count - 1 ? BlockKeys : BlockKeys / 2;
            Block next = block.Split(kept);
            _blocks.Insert(at + 1, next);
            _prefixes.Insert(at + 1, kept == BlockKeys ? prefix : next.FirstPrefix);
            if (index > kept || kept == BlockKeys)
            {
                block = next;
                index -= kept;
            }
        }

        block.Insert(index, prefix, key, value);
        _version++;
        Count++;
    }

    private void Remove(int at, int index)
    {
        Block block = _blocks[at];
        block.Remove(index);
        if (block.Count == 0 && _blocks.Count > 1)
        {
            _blocks.RemoveAt(at);
            _prefixes.RemoveAt(at);
        }
        else if (index == 0)
        {
            _prefixes[at] = block.FirstPrefix;
        }

        _version++;
        Count--;
    }

    /// <summary>
    /// Shortens the common start of all keys to what a new key begins with, and recomputes their prefixes. This happens
    /// at most once per byte of a key, and mostly while there are few.
    /// </summary>
    private void AdaptStart(byte[] key)
    {
        _start = Count == 0 ? key : _start[..key.AsSpan().CommonPrefixLength(_start)];
        for (int i = 0; i < _blocks.Count; i++)
        {
            _blocks[i].TakePrefixes(this);
            _prefixes[i] = _blocks[i].FirstPrefix;
        }
    }

    /// <summary>The 8 bytes behind the common start, padded with zeros.</summary>
    private ulong PrefixOf(ReadOnlySpan<byte> key)
    {
        int rest = key.Length - _start.Length;
        if (rest >= sizeof(ulong))
        {
            return BinaryPrimitives.ReadUInt64BigEndian(key[_start.Length..]);
        }

        ulong last = 0;
        if (key.Length >= sizeof(ulong))
        {
            last = BinaryPrimitives.ReadUInt64BigEndian(key[^sizeof(ulong)..]);
        }
        else
        {
            foreach (byte item in key)
            {
                last = (last << 8) | item;
            }
        }

        return rest == 0 ? 0 : last << (8 * (sizeof(ulong) - rest));
    }

    private sealed class Block
    {
        private readonly ulong[] _prefixes = new ulong[BlockKeys];

        public byte[][] Keys { get; } = new byte[BlockKeys][];

        public byte[][] Values { get; } = new byte[BlockKeys][];

        public int Count { get; private set; }

        public ulong FirstPrefix => _prefixes[0];

        public void TakePrefixes(MemoryBytes bytes)
        {
            for (int i = 0; i < Count; i++)
            {
                _prefixes[i] = bytes.PrefixOf(Keys[i]);
            }
        }

        public int Compare(int index, ulong prefix, ReadOnlySpan<byte> key)
        {
            int byPrefix = _prefixes[index].CompareTo(prefix);
            return byPrefix != 0 ? byPrefix : Keys[index].AsSpan().SequenceCompareTo(key);
        }

        /// <summary>The index of the key, or the bitwise complement of the index at which to insert it.</summary>
        public int Find(ulong prefix, ReadOnlySpan<byte> key)
        {
            int low = 0;
            int high = Count - 1;
            while (low <= high)
            {
                int middle = (low + high) >>> 1;
                int order = Compare(middle, prefix, key);
                if (order == 0)
                {
                    return middle;
                }

                if (order < 0)
                {
                    low = middle + 1;
                }
                else
                {
                    high = middle - 1;
                }
            }

            return ~low;
        }

        public void Insert(int index, ulong prefix, byte[] key, byte[] value)
        {
            int moved = Count - index;
            Array.Copy(_prefixes, index, _prefixes, index + 1, moved);
            Array.Copy(Keys, index, Keys, index + 1, moved);
            Array.Copy(Values, index, Values, index + 1, moved);
            _prefixes[index] = prefix;
            Keys[index] = key;
            Values[index] = value;
            Count++;
        }

        public void Remove(int index)
        {
            int moved = --Count - index;
            Array.Copy(_prefixes, index + 1, _prefixes, index, moved);
            Array.Copy(Keys, index + 1, Keys, index, moved);
            Array.Copy(Values, index + 1, Values, index, moved);
            Keys[Count] = null!;
            Values[Count] = null!;
        }

        /// <summary>Keeps the first <paramref name="kept"/> keys and returns a new block with the rest.</summary>
        public Block Split(int kept)
        {
            Block rest = new() { Count = Count - kept };
            Array.Copy(_prefixes, kept, rest._prefixes, 0, rest.Count);
            Array.Copy(Keys, kept, rest.Keys, 0, rest.Count);
            Array.Copy(Values, kept, rest.Values, 0, rest.Count);
            Array.Clear(Keys, kept, rest.Count);
            Array.Clear(Values, kept, rest.Count);
            Count = kept;
            return rest;
        }
    }
}
