using System.Numerics;

namespace Barnabas.Metadata;

/// <summary>
/// A persistent hash table of topics: pages of small sorted buckets. A change copies only the list of pages, and the
/// changed pages and buckets.
/// </summary>
/// <remarks>
/// The low bits of a hash select its bucket. Invariant: the number of buckets is a power of two, and buckets have at
/// most 8 entries on average.
/// </remarks>
internal sealed class BucketTable
{
    private const int EntriesPerBucket = 8;
    private const int BucketsPerPage = 128;

    private readonly Entry[][][] _pages;
    private readonly int _buckets;

    private BucketTable(Entry[][][] pages, int count)
    {
        _pages = pages;
        _buckets = pages.Length * pages[0].Length;
        Count = count;
    }

    public static BucketTable Empty { get; } = new([[[]]], 0);

    public int Count { get; }

    public IEnumerable<TopicImage> All
    {
        get
        {
            for (int index = 0; index < _buckets; index++)
            {
                foreach (Entry entry in At(index))
                {
                    yield return entry.Topic;
                }
            }
        }
    }

    /// <summary>The entries with this hash, which are adjacent in their bucket.</summary>
    public ReadOnlySpan<Entry> Bucket(uint hash)
    {
        Entry[] bucket = At(IndexOf(hash));
        int start = 0;
        while (start < bucket.Length && bucket[start].Hash < hash)
        {
            start++;
        }

        int end = start;
        while (end < bucket.Length && bucket[end].Hash == hash)
        {
            end++;
        }

        return bucket.AsSpan(start, end - start);
    }

    private int IndexOf(uint hash) => (int)(hash & (uint)(_buckets - 1));

    private Entry[] At(int index) => _pages[index / BucketsPerPage][index % BucketsPerPage];

    private BucketTable WithRoomFor(int count)
    {
        if (count <= EntriesPerBucket * _buckets)
        {
            return this;
        }

        // Twice the required size, so that the next additions do not resize again.
        int length = 2 * (int)BitOperations.RoundUpToPowerOf2((uint)((count - 1) / EntriesPerBucket) + 1);
        var buckets = new Entry[length][];
        Array.Fill(buckets, []);
        foreach (Entry entry in _pages.SelectMany(static page => page).SelectMany(static bucket => bucket))
        {
            // All entries of a new bucket come from one old bucket, in its order, so they are still sorted.
            ref Entry[] bucket = ref buckets[entry.Hash & (uint)(length - 1)];
            bucket = [.. bucket, entry];
        }

        return new BucketTable([.. buckets.Chunk(BucketsPerPage)], Count);
    }

    /// <summary>A topic and the hash of its key.</summary>
    public readonly record struct Entry(uint Hash, TopicImage Topic);

    /// <summary>A table that is being changed; copies a bucket with its first change.</summary>
    /// <param name="count">The number of entries after the changes. The table grows first: buckets stay small.</param>
    public sealed class Builder(BucketTable table, int count)
    {
        private readonly BucketTable _table = table.WithRoomFor(count);
        private readonly Dictionary<int, List<Entry>> _touched = [];
        private int _count = table.Count;

        public void Add(uint hash, TopicImage topic)
        {
            List<Entry> bucket = Touch(hash);
            int at = bucket.FindIndex(entry => Order(entry, hash, topic) > 0);
            bucket.Insert(at < 0 ? bucket.Count : at, new Entry(hash, topic));
            _count++;
        }

        public void Remove(uint hash, TopicImage topic)
        {
            int removed = Touch(hash).RemoveAll(entry => entry.Topic.Id == topic.Id);
            Kernel.Invariant.That(removed == 1);
            _count--;
        }

        public BucketTable ToTable()
        {
            if (_touched.Count == 0)
            {
                return _table;
            }

            Entry[][][] pages = [.. _table._pages];
            foreach ((int index, List<Entry> bucket) in _touched)
            {
                int page = index / BucketsPerPage;
                if (ReferenceEquals(pages[page], _table._pages[page]))
                {
                    pages[page] = [.. pages[page]];
                }

                pages[page][index % BucketsPerPage] = [.. bucket];
            }

            return new BucketTable(pages, _count);
        }

        // Equal hashes are ordered by name, so that the table depends only on its content and not on its history.
        private static int Order(Entry entry, uint hash, TopicImage topic)
        {
            int byHash = entry.Hash.CompareTo(hash);
            return byHash != 0 ? byHash : string.CompareOrdinal(entry.Topic.Name, topic.Name);
        }

        private List<Entry> Touch(uint hash)
        {
            int index = _table.IndexOf(hash);
            if (!_touched.TryGetValue(index, out List<Entry>? bucket))
            {
                bucket = [.. _table.At(index)];
                _touched[index] = bucket;
            }

            return bucket;
        }
    }
}
