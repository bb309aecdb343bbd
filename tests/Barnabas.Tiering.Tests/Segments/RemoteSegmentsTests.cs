using Barnabas.Kernel;
using Barnabas.Simulation;
using Barnabas.Storage;

namespace Barnabas.Tiering.Tests;

/// <summary>The records of the metadata topic, their cache, and the segments that belong to a log.</summary>
[Collection(nameof(RemoteSegmentsTests))]
[CollectionDefinition(nameof(RemoteSegmentsTests), DisableParallelization = true)]
public sealed class RemoteSegmentsTests
{
    private readonly RemoteSegments _segments = new("t", new(new Uuid(1, 2), 0));

    [Fact]
    public void A_segment_takes_at_most_100_bytes()
    {
        const int Count = 50_000;
        long before = GC.GetTotalMemory(forceFullCollection: true);
        for (int i = 0; i < Count; i++)
        {
            Add(i, i + 1);
        }

        Assert.InRange((GC.GetTotalMemory(forceFullCollection: true) - before) / Count, 1, 100);
        Assert.Equal(Count, _segments.Finished.Count);
    }

    [Fact]
    public void Segments_that_finish_and_go_in_any_order_stay_sorted_and_unchanged()
    {
        SimulatedRandom random = new SimulatedWorld(1).Random;
        List<RemoteSegment> expected = [];
        for (int step = 0; step < 1500; step++)
        {
            if (expected.Count > 0 && random.Next(1000) < step)
            {
                RemoteSegment deleted = expected[random.Next(expected.Count)];
                expected.Remove(deleted);
                _segments.Apply(deleted with { State = RemoteSegmentState.DeleteStarted });
            }
            else
            {
                expected.Add(AddRandom(random));
                expected.Sort(static (one, other) => (one.End, one.Id).CompareTo((other.End, other.Id)));
            }

            Offset offset = new(random.Next(110));
            Assert.Equal(expected.Count, _segments.Finished.Count);
            Assert.Equal(Ids(expected.Where(segment => segment.End > offset)), Ids(_segments.After(offset)));
            if (step % 100 == 0)
            {
                Assert.Equal(expected.Select(Describe), _segments.Finished.Select(Describe));
                Assert.Equal(Ids(expected).Reverse(), Ids(_segments.Latest));
            }
        }

        static IEnumerable<Uuid> Ids(IEnumerable<RemoteSegment> all) => all.Select(static segment => segment.Id);

        static string Describe(RemoteSegment one) =>
            $"{one} {string.Join(',', one.Epochs)} {Convert.ToHexString(one.CustomMetadata.AsSpan())}";
    }

    [Fact]
    public void Repeated_and_late_events_revive_nothing()
    {
        RemoteSegment[] all = [.. Enumerable.Range(0, 40).Select(i => Add(i, i + 1))];
        _segments.Apply(all[0]);
        foreach (int state in (int[])[3, 2, 1, 0, 2])
        {
            _segments.Apply(all[30] with { State = (RemoteSegmentState)state });
        }

        Assert.Equal(RemoteSegmentState.DeleteStarted, Assert.Single(_segments.Unfinished).State);
        Assert.Equal(39, _segments.Bytes);
        Assert.Equal(30, Lineage((0, 0)).CopiedFrom(Offset.Zero).End.Value);
    }

    [Fact]
    public void A_segment_of_a_replaced_history_is_read_in_part_and_counts_as_no_copy()
    {
        Add(0, 10);
        Add(10, 20);
        RemoteLineage lineage = Lineage((0, 0), (1, 15));

        Assert.Equal([10, 15], lineage.From(Offset.Zero).Select(static piece => piece.End.Value));
        Assert.Equal(10, lineage.CopiedFrom(Offset.Zero).End.Value);
    }

    [Fact]
    public void Overlaps_are_not_counted_twice()
    {
        Array.ForEach([0, 5, 10, 15, 20], start => Add(start, start + 10));
        RemoteRetention retention = new(Lineage((0, 0)), Offset.Zero, LocalStart: new(30), LocalBytes: 0);

        Assert.Equal(0, retention.Expire(new() { RetentionBytes = 21 }, nowMs: 0).Value);
        Assert.Equal(10, retention.Expire(new() { RetentionBytes = 20 }, nowMs: 0).Value);
    }

    [Theory]
    [InlineData(false, 40, 10)]
    [InlineData(true, 40, 20)]
    [InlineData(true, 41, 10)]
    public void With_a_gap_a_segment_that_ends_in_the_local_log_expires_by_size(bool hasGap, int limit, int start)
    {
        Add(0, 10);
        Add(10, 20);
        RemoteRetention retention = new(Lineage((0, 0)), Offset.Zero, LocalStart: new(15), LocalBytes: 50);

        Assert.Equal(start, (retention with { HasGap = hasGap }).Expire(new() { RetentionBytes = limit }, 0).Value);
    }

    [Fact]
    public void With_a_gap_local_segments_that_await_their_deletion_do_not_expire_further_ones()
    {
        Add(0, 10);
        Add(10, 20);
        RemoteRetention retention = new(Lineage((0, 0)), LogStart: new(10), LocalStart: Offset.Zero, LocalBytes: 50)
        {
            HasGap = true,
            PassedBytes = 10,
        };

        Assert.Equal(10, retention.Expire(new() { RetentionBytes = 40 }, nowMs: 0).Value);
    }

    [Fact]
    public void An_orphan_stays_until_its_records_are_deleted()
    {
        _segments.Apply(new(new Uuid(9, 9), Offset.Zero, new(15), 15, 0, [default]));
        RemoteRetention retention = new(Lineage((0, 0)), Offset.Zero, Offset.Zero, 0);
        Add(0, 20);

        Assert.Empty(retention.FindUnneeded(new(0), long.MaxValue));
        Assert.Single((retention with { LogStart = new(15) }).FindUnneeded(new(0), long.MaxValue));
    }

    [Fact]
    public void Truncated_records_and_names_with_paths_are_refused()
    {
        RemoteLogEvent change = new("t", _segments.Partition, Add(3, 9));
        byte[] value = RemoteLogRecords.Encode(change, new(1));

        Assert.True(RemoteLogRecords.TryDecode(value, out RemoteLogEvent? read));
        Assert.Equal(value, RemoteLogRecords.Encode(read!.Value, new(1)));
        Assert.DoesNotContain(
            Enumerable.Range(0, value.Length), length => RemoteLogRecords.TryDecode(value.AsSpan(0, length), out _));
        value = RemoteLogRecords.Encode(change with { Topic = "../t" }, new(1));
        Assert.False(RemoteLogRecords.TryDecode(value, out _));
    }

    private RemoteLineage Lineage(params (int Epoch, int Start)[] epochs) =>
        new(_segments, [.. epochs.Select(static epoch => new EpochEntry(new(epoch.Epoch), new(epoch.Start)))],
            new(100));

    private RemoteSegment AddRandom(SimulatedRandom random)
    {
        Offset start = new(1 + random.Next(100));
        EpochEntry first = new(new(random.Next(5)), start + -random.Next(2));
        RemoteSegment segment = new(Uuid.Random(random), start, start + 2, random.Next(99), random.Next(99), [first])
        {
            Epochs = random.OneIn(3) ? [first, new(new(7), start + 1)] : [first],
            EventTimestamp = random.Next(99),
            MayHaveAborts = random.OneIn(2),
            CustomMetadata = random.OneIn(3) ? [1, 2] : default,
        };
        _segments.Apply(segment);
        _segments.Apply(segment with { State = RemoteSegmentState.CopyFinished });
        return segment with { State = RemoteSegmentState.CopyFinished };
    }

    private RemoteSegment Add(int start, int end)
    {
        RemoteSegment segment = new(new(start, end), new(start), new(end), end - start, 0, [new(default, new(start))]);
        _segments.Apply(segment);
        _segments.Apply(segment with { State = RemoteSegmentState.CopyFinished });
        return segment;
    }
}
