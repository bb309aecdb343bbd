using Barnabas.Kernel;
using static Barnabas.Coordination.ShareAcknowledgeType;

namespace Barnabas.Coordination.Tests;

public sealed class SharePartitionTests
{
    private SharePartition _partition = new(new SharePartitionConfig(), 0, isStored: true, []);
    private (long First, long Last)[] _log = [(0, 9), (10, 19), (20, 29)];
    private MonotonicTime _now;

    [Fact]
    public void Whole_batches_are_acquired_and_reported_in_pieces_of_the_batch_size()
    {
        Assert.Equal("0-9x1", Acquire("a", 1));
        _log = [(0, 9), (10, 11), (12, 13), (14, 15), (16, 29)];
        Assert.Equal("10-13x1 14-29x1", Acquire("b", 500, batchSize: 3));
        Assert.Equal("", Acquire("c", 500));
    }

    [Fact]
    public void The_record_limit_divides_batches()
    {
        Assert.Equal("0-11x1", Acquire("a", 12, isRecordLimit: true));
        Assert.Equal("12-14x1", Acquire("b", 3, isRecordLimit: true));
        Store("a", 0, 4, Release);
        Assert.Equal("0-4x2 15-16x1", Acquire("c", 7, isRecordLimit: true));
    }

    [Fact]
    public void An_acknowledgement_takes_effect_when_it_is_stored_and_not_at_all_if_that_fails()
    {
        Acquire("a", 20);
        Assert.True(_partition.Acknowledge("a", [new(0, 4, Accept), new(7, 8, Release)], _now).AwaitsWrite);
        Assert.Equal("from 5, 0 complete: 7-8 Available 1", Describe(_partition.BeginWrite(1, 1)));
        Assert.Equal(ErrorCode.InvalidRecordState, Acknowledge("a", 0, 0, Accept));
        Assert.Equal(ErrorCode.None, Acknowledge("a", 10, 19, Accept));
        Assert.Equal((0, 20), (_partition.StartOffset, _partition.NextFetchOffset));

        _partition.EndWrite(hasSucceeded: false);
        Assert.Equal(ErrorCode.None, Acknowledge("a", 0, 1, Reject));
        Assert.Equal("from 2, 10 complete: 10-19 Acknowledged 1", Write());
        Assert.Equal((2, 20), (_partition.StartOffset, _partition.NextFetchOffset));
    }

    [Fact]
    public void After_a_failed_write_the_whole_state_is_written()
    {
        Acquire("a", 10);
        Store("a", 5, 5, Accept);
        Acknowledge("a", 0, 4, Accept);
        Assert.Equal("from 6, 0 complete: ", Describe(_partition.BeginWrite(1, 1)));
        _partition.EndWrite(hasSucceeded: false);
        Assert.True(_partition.NeedsWrite);
        Assert.Equal("from 0, 1 complete: 5-5 Acknowledged 1", Write());
    }

    [Fact]
    public void One_wrong_range_refuses_all()
    {
        Acquire("a", 10);
        Acquire("b", 10);
        Assert.Equal(
            ErrorCode.InvalidRecordState,
            _partition.Acknowledge("a", [new(0, 5, Accept), new(6, 10, Accept)], _now).Error);
        Assert.Equal(ErrorCode.InvalidRequest, Acknowledge("b", 10, 20, Accept));
        Assert.False(_partition.NeedsWrite);
    }

    [Fact]
    public void Many_ranges_are_acknowledged_at_once_up_to_a_limit()
    {
        _log = [(0, 49), (50, 999_999)];
        Acquire("a", 500, batchSize: 1);
        AcknowledgedRange[] ranges =
            [.. Enumerable.Range(0, 100_000).Select(static i => 3 * i)
                .Select(static at => new AcknowledgedRange(at + 1, at + 2, Accept))];
        Assert.Equal(ErrorCode.InvalidRequest, _partition.Acknowledge("a", ranges, _now).Error);
        Assert.Equal(ErrorCode.None, _partition.Acknowledge("a", ranges.AsSpan(0, 30_000), _now).Error);
        Assert.Equal(
            ranges.Take(30_000).Select(static range => (range.First, range.Last)),
            _partition.BeginWrite(1, 1).Batches.Select(static batch => (batch.FirstOffset, batch.LastOffset)));
    }

    [Fact]
    public void Locks_expire_unless_they_are_renewed()
    {
        Acquire("a", 10);
        _now += TimeSpan.FromSeconds(20);
        Assert.False(_partition.Acknowledge("a", [new(3, 4, Renew)], _now).AwaitsWrite);
        Assert.Equal(0, _partition.ExpireLocks(_now));
        _now += TimeSpan.FromSeconds(10);
        Assert.Equal(8, _partition.ExpireLocks(_now));
        Assert.Equal(_now + TimeSpan.FromSeconds(20), _partition.NextLockExpiry);
        Assert.Equal("0-2x2 5-9x2", Acquire("b", 1));
        Assert.Equal("from 0, 0 complete: 0-2 Available 1, 5-9 Available 1", Write());

        _partition.Config = _partition.Config with { AllowsRenewal = false };
        Assert.Equal(ErrorCode.InvalidRecordState, Acknowledge("a", 3, 4, Renew));
    }

    [Fact]
    public void Deliveries_of_a_batch_that_keeps_failing_get_smaller_until_one_record_is_archived()
    {
        _partition.Config = new SharePartitionConfig { DeliveryCountLimit = 7 };
        _log = [(0, 99), (100, 100)];
        List<string> deliveries = [];
        while (_partition.StartOffset == 0)
        {
            deliveries.Add(Acquire("a", 100));
            _partition.Release("a");
        }

        Assert.Equal(["0-99x1", "0-99x2", "0-99x3", "0-99x4", "0-49x5", "0-24x6", "0-0x7"], deliveries);
        Assert.Equal("1-1x7", Acquire("a", 500));
    }

    [Fact]
    public void New_records_wait_while_too_many_are_in_flight_but_released_ones_do_not()
    {
        _partition.Config = new SharePartitionConfig { InFlightMax = 15 };
        Assert.Equal("0-19x1", Acquire("a", 500));
        Store("a", 1, 19, Accept);
        Assert.False(_partition.CanAcquire);
        Store("a", 0, 0, Release);
        Assert.Equal("0-0x2", Acquire("a", 500));
        Store("a", 0, 0, Accept);
        Assert.Equal("20-29x1", Acquire("a", 500));
    }

    [Fact]
    public void Offsets_that_have_left_the_log_are_skipped_unless_they_are_held()
    {
        Acquire("a", 10);
        Acquire("b", 10);
        _partition.Release("b");
        _log = [(15, 19), (1000, 1001)];
        Assert.Equal("15-19x2 1000-1001x1", Acquire("c", 500));
        Assert.Equal(ErrorCode.None, Acknowledge("a", 0, 9, Accept));
        Assert.Equal("from 15, 980 complete: 15-19 Available 1, 20-999 Archived 0", Write());
    }

    [Fact]
    public void Stored_state_is_continued_with_the_holes_in_it()
    {
        ShareStateBatch[] stored =
        [
            new(5, 6, DeliveryState.Acknowledged, 1),
            new(8, 9, DeliveryState.Available, 2),
            new(12, 12, DeliveryState.Archiving, 1),
            new(13, 13, DeliveryState.Archiving, 5),
        ];
        _partition = new SharePartition(new SharePartitionConfig(), 3, isStored: true, stored);
        Assert.Equal("3-4x1 7-7x1 8-9x3 10-11x1 14-29x1", Acquire("a", 500));
        Assert.Equal([new(12, 12, 1, IsRejected: true), new(13, 13, 5, false)], _partition.ListDeadLetters());
    }

    [Fact]
    public void Nothing_is_acquired_before_the_start_offset_is_stored()
    {
        _partition = new SharePartition(new SharePartitionConfig(), 10, isStored: false, []);
        Assert.Equal((false, true), (_partition.CanAcquire, _partition.NeedsWrite));
        Assert.Equal("from 10, 0 complete: ", Write());
        Assert.Equal("10-19x1", Acquire("a", 1));
    }

    [Fact]
    public void Dead_letters_hold_the_start_offset_until_they_are_archived()
    {
        _partition.Config = new SharePartitionConfig { HasDeadLetters = true };
        Acquire("a", 10);
        Acknowledge("a", 0, 1, Reject);
        Assert.False(_partition.HasDeadLetters);
        Assert.Equal("from 0, 0 complete: 0-1 Archiving 1", Write());
        Store("a", 2, 9, Accept);
        Assert.Equal((0, false), (_partition.StartOffset, _partition.IsIdle));
        _partition.Archive(_partition.ListDeadLetters());
        Assert.Equal("from 10, 0 complete: ", Write());
        Assert.True(_partition.IsIdle);
    }

    [Fact]
    public void Complete_records_behind_a_dead_letter_are_one_range_and_take_no_room()
    {
        _partition.Config = new SharePartitionConfig { HasDeadLetters = true, InFlightMax = 10 };
        Acquire("a", 10);
        Store("a", 0, 0, Reject);
        Store("a", 1, 9, Accept);
        Assert.Equal("10-19x1", Acquire("a", 500));
        Assert.False(_partition.CanAcquire);
        Store("a", 10, 19, Release);
        Assert.Equal("10-19x2", Acquire("a", 500));
        Store("a", 10, 19, Accept);
        Assert.Equal("from 0, 19 complete: 1-19 Acknowledged 2", Write());
        Assert.Equal((2, false), (_partition.RangeCount, _partition.NeedsWrite));
    }

    [Fact]
    public void Delivery_stops_when_too_many_dead_letters_wait_and_resumes_when_they_are_written()
    {
        const int End = SharePartition.PassedRangesMax + 10;
        ShareStateBatch[] stored =
        [
            .. Enumerable.Range(0, End).Select(static offset => new ShareStateBatch(
                offset, offset, offset % 2 == 0 ? DeliveryState.Archiving : DeliveryState.Acknowledged, 1)),
        ];
        SharePartitionConfig config = new() { HasDeadLetters = true, InFlightMax = 10 };
        _partition = new SharePartition(config, 0, isStored: true, stored[..^1]);
        Assert.Equal((true, false), (_partition.CanAcquire, _partition.IsBlockedByDeadLetters));
        _partition = new SharePartition(config, 0, isStored: true, stored);
        Assert.Equal((false, true), (_partition.CanAcquire, _partition.IsBlockedByDeadLetters));
        _partition.Archive(_partition.ListDeadLetters()[..1]);
        Assert.Equal((true, false), (_partition.CanAcquire, _partition.IsBlockedByDeadLetters));
    }

    private static string Describe(ShareStateUpdate update) =>
        $"from {update.StartOffset}, {update.DeliveryCompleteCount} complete: " + string.Join(", ", update.Batches
            .Select(static batch => $"{batch.FirstOffset}-{batch.LastOffset} {batch.State} {batch.DeliveryCount}"));

    private string Acquire(string member, int records, int batchSize = 500, bool isRecordLimit = false)
    {
        List<AcquiredRange> acquired = [];
        ShareAcquisition taking =
            _partition.BeginAcquisition(new AcquireTerms(member, records, batchSize, isRecordLimit), _now, acquired);
        foreach ((long first, long last) in _log)
        {
            if (last >= taking.Next && !taking.IsFull)
            {
                taking.Offer(first, last);
            }
        }

        taking.End();
        return string.Join(' ', acquired.Select(static range => $"{range.First}-{range.Last}x{range.DeliveryCount}"));
    }

    private ErrorCode Acknowledge(string member, long first, long last, ShareAcknowledgeType type) =>
        _partition.Acknowledge(member, [new(first, last, type)], _now).Error;

    private void Store(string member, long first, long last, ShareAcknowledgeType type)
    {
        Assert.Equal(ErrorCode.None, Acknowledge(member, first, last, type));
        Write();
    }

    private string Write()
    {
        string update = Describe(_partition.BeginWrite(1, 1));
        _partition.EndWrite(hasSucceeded: true);
        return update;
    }
}
