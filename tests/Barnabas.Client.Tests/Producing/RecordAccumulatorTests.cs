using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Client.Tests;

/// <summary>The producer's decisions under scripted answers.</summary>
public sealed class RecordAccumulatorTests
{
    private static readonly TimeSpan Backoff = TimeSpan.FromSeconds(2);

    [Fact]
    public async Task Batches_have_consecutive_sequences_and_return_their_offsets()
    {
        ProducerScript script = new();
        Delivery first = script.Append("a")!;
        Delivery second = script.Append("b")!;
        ProducerBatch one = script.Send();
        // A broker that does not know the producer would take the second for the first: it waits.
        script.SendNothing();
        script.Answer(one, ErrorCode.None, 100);
        ProducerBatch two = script.Send();
        Assert.Equal((0, 1), (one.BaseSequence, two.BaseSequence));
        script.Answer(two, ErrorCode.None, 101);
        Assert.Equal(new Offset(100), (await first.Task).Offset);
        Assert.Equal(new Offset(101), (await second.Task).Offset);
        Assert.True(script.Core.IsEmpty);
        Assert.Equal(0, script.Core.ReservedBytes);
    }

    [Fact]
    public async Task A_failure_says_whether_the_record_may_have_been_written()
    {
        ProducerScript script = Acknowledged();
        Delivery refused = script.Append("a")!;
        script.Answer(script.Send(), ErrorCode.InvalidRecord);
        Assert.False((await Assert.ThrowsAsync<KafkaException>(() => refused.Task.AsTask())).MayHaveBeenWritten);

        script = Acknowledged();
        Delivery lost = script.Append("a")!;
        script.Answer(script.Send(), ErrorCode.NetworkException);
        script.Wait(Backoff);
        // The second attempt is refused, the first may be in the log.
        script.Answer(script.Send(), ErrorCode.TopicAuthorizationFailed);
        Assert.True((await Assert.ThrowsAsync<KafkaException>(() => lost.Task.AsTask())).MayHaveBeenWritten);

        script = Acknowledged();
        Delivery neverSent = script.Append("a")!;
        script.FailAll(ErrorCode.ProducerFenced);
        KafkaException given = await Assert.ThrowsAsync<KafkaException>(() => neverSent.Task.AsTask());
        Assert.Equal((ErrorCode.ProducerFenced, false), (given.ErrorCode, given.MayHaveBeenWritten));
    }

    [Fact]
    public void A_failure_is_among_the_reports_for_which_a_flush_waits()
    {
        List<DeliveryFailure> failures = [];
        ProducerScript script = new(ProducerScript.Options with { DeliveryFailed = failures.Add });
        PendingRecord record = new(1, OptionalBytes.Null, OptionalBytes.Null, [], 0, promise: false);
        Assert.True(script.Core.TryAppend(ProducerScript.P0, record, script.Now, out _, out _));
        script.Core.Complete(script.Send(), new BatchResult(ErrorCode.InvalidRecord), script.Now);
        Assert.True(script.Core.IsEmpty);
        Assert.False(script.Core.Reports.IsEmpty);

        script.Core.Reports.Dispatch(new Lock());
        Assert.Equal(ErrorCode.InvalidRecord, Assert.Single(failures).Error.ErrorCode);
        Assert.True(script.Core.Reports.IsEmpty);
    }

    [Fact]
    public async Task A_failed_producer_does_not_retry()
    {
        ProducerScript script = Acknowledged();
        Delivery underWay = script.Append("a")!;
        ProducerBatch sent = script.Send();
        script.FailAll(ErrorCode.RequestTimedOut);
        script.Answer(sent, ErrorCode.NetworkException);
        Assert.True((await Assert.ThrowsAsync<KafkaException>(() => underWay.Task.AsTask())).MayHaveBeenWritten);
        Assert.True(script.Core.IsEmpty);
    }

    [Fact]
    public void At_most_five_requests_are_in_flight()
    {
        ProducerScript script = Acknowledged();
        for (int i = 0; i < 7; i++)
        {
            script.Append($"{i}");
        }

        List<ProducerBatch> sent = [];
        for (int i = 0; i < 5; i++)
        {
            sent.Add(script.Send());
        }

        script.SendNothing();
        script.Answer(sent[0], ErrorCode.None, 0);
        Assert.Equal(6, script.Send().BaseSequence);
    }

    [Fact]
    public void A_retry_keeps_its_sequence_and_precedes_unsent_batches()
    {
        ProducerScript script = Acknowledged();
        script.Append("a");
        script.Append("b");
        script.Append("c");
        ProducerBatch a = script.Send();
        ProducerBatch b = script.Send();
        script.Answer(a, ErrorCode.NotLeaderOrFollower);
        script.Answer(b, ErrorCode.OutOfOrderSequenceNumber);
        script.SendNothing();
        script.Wait(Backoff);
        Assert.Same(a, script.Send());
        Assert.Equal(1, a.BaseSequence);
        // While the first repeated one is unanswered, the second waits, and what is new waits behind it.
        script.SendNothing();
        script.Answer(a, ErrorCode.None, 0);
        Assert.Same(b, script.Send());
        Assert.Equal((77L, (short)0), (b.Producer.ProducerId, b.Producer.Epoch));
        script.Answer(b, ErrorCode.None, 1);
        Assert.Equal(3, script.Send().BaseSequence);
    }

    [Fact]
    public void Retries_keep_the_record_order_when_responses_fail_out_of_order()
    {
        ProducerScript script = Acknowledged();
        script.Append("a");
        script.Append("b");
        ProducerBatch a = script.Send();
        ProducerBatch b = script.Send();
        script.Answer(b, ErrorCode.NetworkException);
        script.Answer(a, ErrorCode.NetworkException);
        script.Wait(Backoff);
        Assert.Same(a, script.Send());
    }

    [Fact]
    public void A_callback_that_wants_the_last_record_is_called_once_for_a_batch()
    {
        ProducerOptions options = ProducerScript.Options with { BatchBytes = 1000 };
        RecordBatchBuilder builder = new(options.Codecs, options.BatchBytes);
        builder.Reset(new RecordBatchTemplate());
        ProducerBatch batch =
            new(new TopicPartition("t", 0), builder, options.BatchBytes, options.BatchBytes, default, 0);
        List<long> reported = [];
        Action<DeliveryReport> delivered = report => reported.Add(report.Metadata.Offset.Value);
        for (int i = 0; i < 3; i++)
        {
            PendingRecord record = new(i, OptionalBytes.Null, OptionalBytes.Null, [], 0, promise: false, delivered)
            {
                ReportsLast = true,
            };
            Assert.True(batch.TryAppend(record, out _));
        }

        DeliveryReports reports = new();
        batch.Succeed(100, -1, reports);
        reports.Dispatch(new Lock());
        Assert.Equal([102], reported);
    }

    [Fact]
    public async Task A_duplicate_is_delivered_at_an_unknown_offset()
    {
        ProducerScript script = new();
        Delivery delivery = script.Append("a")!;
        ProducerBatch batch = script.Send();
        script.Answer(batch, ErrorCode.NetworkException);
        script.Wait(Backoff);
        script.Answer(script.Send(), ErrorCode.DuplicateSequenceNumber);
        Assert.Equal(Offset.None, (await delivery.Task).Offset);
    }

    [Fact]
    public async Task A_rejected_batch_bumps_the_epoch_and_later_ones_restart_at_sequence_zero()
    {
        ProducerScript script = Acknowledged();
        Delivery refused = script.Append("a")!;
        script.Append("b");
        ProducerBatch a = script.Send();
        ProducerBatch b = script.Send();
        script.Answer(a, ErrorCode.InvalidRecord);
        KafkaException error = await Assert.ThrowsAsync<KafkaException>(async () => await refused.Task);
        Assert.Equal(ErrorCode.InvalidRecord, error.ErrorCode);
        Assert.False(script.Core.Sequences!.BumpEpochIfNeeded());
        Assert.Equal(1, script.Core.Sequences.Producer.Epoch);
        Assert.Equal((0, 1), (b.BaseSequence, b.Producer.Epoch));
        // The broker saw it behind the gap: an answer to its older self, which is repeated as its newer.
        script.Answer(b, ErrorCode.OutOfOrderSequenceNumber);
        script.Wait(Backoff);
        Assert.Same(b, script.Send());
        Assert.False(script.Core.Sequences.BumpEpochIfNeeded());
        Assert.Equal(1, script.Core.Sequences.Producer.Epoch);
    }

    [Fact]
    public void An_out_of_order_error_for_the_oldest_batch_bumps_the_epoch()
    {
        ProducerScript script = new();
        script.Append("a");
        ProducerBatch a = script.Send();
        script.Answer(a, ErrorCode.OutOfOrderSequenceNumber);
        Assert.False(script.Core.Sequences!.BumpEpochIfNeeded());
        script.Wait(Backoff);
        Assert.Same(a, script.Send());
        Assert.Equal((0, 1), (a.BaseSequence, a.Producer.Epoch));
    }

    [Fact]
    public void At_the_highest_epoch_a_new_producer_id_is_requested()
    {
        ProducerScript script = new(epoch: short.MaxValue);
        script.Append("a");
        script.Answer(script.Send(), ErrorCode.InvalidRecord);
        Assert.True(script.Core.Sequences!.BumpEpochIfNeeded());
        Assert.True(script.Core.Sequences.NeedsProducerId);
        script.Append("b");
        script.SendNothing();
        script.Core.Sequences.SetProducer(new ProducerIdAndEpoch(78, 0));
        ProducerBatch b = script.Send();
        Assert.Equal((78L, (short)0, 0), (b.Producer.ProducerId, b.Producer.Epoch, b.BaseSequence));
    }

    [Fact]
    public void A_gap_found_while_a_producer_id_is_requested_needs_no_epoch()
    {
        ProducerScript script = new(epoch: short.MaxValue);
        script.Append("a");
        script.Answer(script.Send(), ErrorCode.None, 0);
        script.Append("b");
        script.Append("c");
        ProducerBatch b = script.Send();
        ProducerBatch c = script.Send();
        script.Answer(b, ErrorCode.InvalidRecord);
        Assert.True(script.Core.Sequences!.BumpEpochIfNeeded());
        script.Answer(c, ErrorCode.InvalidRecord);
        Assert.False(script.Core.Sequences.BumpEpochIfNeeded());
        Assert.True(script.Core.Sequences.NeedsProducerId);
    }

    [Fact]
    public async Task A_sent_batch_that_expires_blocks_its_partition_until_the_outcome_is_known()
    {
        ProducerScript script = new();
        Delivery lost = script.Append("a")!;
        ProducerBatch a = script.Send();
        script.Answer(a, ErrorCode.NetworkException);
        script.Append("b");
        script.Wait(TimeSpan.FromMinutes(2));
        Delivery fresh = script.Append("c")!;
        // Both old ones are given up; nobody knows whether the first was written.
        script.SendNothing();
        KafkaException error = await Assert.ThrowsAsync<KafkaException>(async () => await lost.Task);
        Assert.Equal(ErrorCode.RequestTimedOut, error.ErrorCode);
        Assert.False(script.Core.Sequences!.BumpEpochIfNeeded());
        ProducerBatch c = script.Send();
        Assert.Equal((0, 1), (c.BaseSequence, c.Producer.Epoch));
        script.Answer(c, ErrorCode.None, 5);
        Assert.Equal(new Offset(5), (await fresh.Task).Offset);
    }

    [Fact]
    public async Task A_batch_under_way_expires_too()
    {
        ProducerScript script = Acknowledged();
        Delivery lost = script.Append("a")!;
        ProducerBatch a = script.Send();
        Assert.Equal(script.Now + TimeSpan.FromMinutes(2), script.Core.Drain(script, script.Now).Next);
        script.Wait(TimeSpan.FromMinutes(2));
        script.SendNothing();
        KafkaException error = await Assert.ThrowsAsync<KafkaException>(async () => await lost.Task);
        Assert.Equal((ErrorCode.RequestTimedOut, true), (error.ErrorCode, error.MayHaveBeenWritten));
        Assert.True(script.Core.IsEmpty);

        // Nobody knows whether it was written, so the next one has a new epoch. The late answer changes nothing.
        script.Append("b");
        Assert.True(script.Core.Drain(script, script.Now).HasMore);
        Assert.False(script.Core.Sequences!.BumpEpochIfNeeded());
        ProducerBatch b = script.Send();
        Assert.Equal((0, 1), (b.BaseSequence, b.Producer.Epoch));
        script.Answer(a, ErrorCode.None, 1);
        Assert.False(script.Core.IsEmpty);
        script.Answer(b, ErrorCode.None, 2);
        Assert.True(script.Core.IsEmpty);
    }

    /// <summary>An abort marker must not be written before the records of its transaction.</summary>
    [Fact]
    public void In_a_transaction_a_batch_under_way_does_not_expire()
    {
        TransactionState transaction = new();
        transaction.Initialized();
        transaction.Begin(addsPartitionsOnWrite: true);
        transaction.Write(ProducerScript.P0, null);
        ProducerScript script = new(transaction: transaction);
        script.Append("a");
        ProducerBatch a = script.Send();
        script.Wait(TimeSpan.FromMinutes(2));
        script.SendNothing();
        Assert.False(script.Core.IsEmpty);
        script.Answer(a, ErrorCode.NetworkException);
        Assert.True(script.Core.IsEmpty);
        Assert.Equal(TransactionStage.Failed, transaction.Stage);
    }

    [Fact]
    public void The_sender_is_woken_only_for_the_first_batch_of_a_partition()
    {
        ProducerScript script =
            new(ProducerScript.Options with { BatchBytes = 200, Linger = TimeSpan.FromMilliseconds(5) });
        string third = new('x', 40);
        // New; fits; the first one is complete; the second is new, then complete.
        Assert.Equal(
            [true, false, true, false, false, false], Enumerable.Range(0, 6).Select(_ => script.Wakes(third)));
        ProducerBatch first = script.Send();
        script.Answer(first, ErrorCode.None, 0);
        Assert.True(script.Core.IsBlocked);
        script.Send();

        // The last one lingers: the sender knows since when.
        Assert.Equal(
            script.Now + TimeSpan.FromMilliseconds(5), script.Core.Drain(script, script.Now).Next);
        Assert.False(script.Core.IsBlocked);
    }

    [Fact]
    public void A_sender_that_has_just_sent_looks_again_instead_of_being_woken_for_the_next_batch()
    {
        TimeSpan linger = TimeSpan.FromMilliseconds(5);
        ProducerScript script = new(ProducerScript.Options with { BatchBytes = 200, Linger = linger });
        TopicPartition other = ProducerScript.P0 with { Partition = 1 };
        Assert.True(script.Wakes("a"));
        script.Wait(linger);
        script.Send();

        script.Wait(linger / 5);
        Assert.True(script.Wakes(new string('x', 300), ProducerScript.P0 with { Partition = 2 }));
        script.Send();
        Assert.False(script.Wakes("b", other));
        script.Wait(linger * 4 / 5);
        Assert.Equal(script.Now + (linger / 5), script.Core.Drain(script, script.Now).Next);
        script.Wait(linger / 5);
        script.Send();

        // Without records it looks once more and then sleeps.
        script.Wait(linger);
        script.SendNothing();
        Assert.True(script.Wakes("c", other));
    }

    [Fact]
    public async Task A_batch_that_is_too_large_is_split_and_keeps_order_and_sequences()
    {
        ProducerScript script = new(ProducerScript.Options with { BatchBytes = 1000 });
        List<Delivery> deliveries = [.. Enumerable.Range(0, 4).Select(i => script.Append($"v{i}")!)];
        ProducerBatch whole = script.Send();
        Assert.Equal(4, whole.RecordCount);
        script.Answer(whole, ErrorCode.MessageTooLarge);
        ProducerBatch first = script.Send();
        Assert.Equal((0, 2), (first.BaseSequence, first.RecordCount));
        script.Answer(first, ErrorCode.None, 10);
        ProducerBatch second = script.Send();
        Assert.Equal((2, 2), (second.BaseSequence, second.RecordCount));
        script.Answer(second, ErrorCode.None, 12);
        for (int i = 0; i < 4; i++)
        {
            Assert.Equal(new Offset(10 + i), (await deliveries[i].Task).Offset);
        }

        Assert.Equal(0, script.Core.ReservedBytes);
    }

    [Fact]
    public void A_batch_lingers_unless_it_is_full_or_a_flush_is_waiting()
    {
        ProducerScript script =
            new(ProducerScript.Options with { BatchBytes = 200, Linger = TimeSpan.FromMilliseconds(5) });
        script.Append("a");
        script.SendNothing();
        script.Wait(TimeSpan.FromMilliseconds(5));
        ProducerBatch lingered = script.Send();
        Assert.Equal(1, lingered.RecordCount);
        script.Answer(lingered, ErrorCode.None, 0);
        script.Append(new string('x', 60));
        script.Append(new string('y', 60));
        script.Append(new string('z', 60));
        Assert.InRange(script.Send().RecordCount, 1, 2);
        script.SendNothing();
        script.Core.SendImmediately = true;
        script.Send();
    }

    [Fact]
    public void A_compressed_batch_has_about_the_batch_size()
    {
        ProducerScript script = new(ProducerScript.Options with
        {
            BatchBytes = 1000,
            Compression = CompressionType.Lz4,
            Linger = TimeSpan.FromMilliseconds(5),
        });
        Assert.InRange(RecordsOfFullBatch(static () => new string('x', 100)), 8, 10);
        Assert.InRange(RecordsOfFullBatch(static () => new string('x', 100)), 20, 80);
        Random random = new(1);
        RecordsOfFullBatch(Different);
        Assert.InRange(RecordsOfFullBatch(Different), 8, 10);

        string Different() => string.Concat(Enumerable.Range(0, 100).Select(_ => (char)random.Next('0', 'z')));

        int RecordsOfFullBatch(Func<string> value)
        {
            while (true)
            {
                script.Append(value());
                IReadOnlyList<ProduceCommand> commands = script.Core.Drain(script, script.Now).Commands;
                if (commands.Count > 0)
                {
                    ProducerBatch batch = Assert.Single(commands[0].Batches);
                    script.Answer(batch, ErrorCode.None);
                    return batch.RecordCount;
                }
            }
        }
    }

    [Fact]
    public void Buffer_memory_is_limited_and_released()
    {
        ProducerScript script = new(ProducerScript.Options with { BatchBytes = 1000, BufferBytesMax = 2500 });
        Assert.NotNull(script.Append("a"));
        Assert.NotNull(script.Append("b", new TopicPartition("t", 1)));
        Assert.Null(script.Append("c", new TopicPartition("t", 2)));
        ProduceCommand command = Assert.Single(script.Core.Drain(script, script.Now).Commands);
        Assert.Equal(2, command.Batches.Count);
        script.Answer(command.Batches[0], ErrorCode.None, 0);
        Assert.NotNull(script.Append("c", new TopicPartition("t", 2)));
    }

    [Fact]
    public void Without_a_leader_nothing_is_sent_and_metadata_is_requested()
    {
        ProducerScript script = new() { Leader = -1 };
        script.Append("a");
        DrainResult drained = script.Core.Drain(script, script.Now);
        Assert.Empty(drained.Commands);
        Assert.True(drained.LeaderMissing);
    }

    private static ProducerScript Acknowledged()
    {
        ProducerScript script = new();
        script.Append("first");
        script.Answer(script.Send(), ErrorCode.None, 0);
        return script;
    }

    [Fact]
    public void Sequences_wrap_after_the_largest()
    {
        Assert.Equal(0, SequenceOrder.Add(int.MaxValue, 1));
        Assert.Equal(4, SequenceOrder.Add(int.MaxValue - 4, 9));
        Assert.True(SequenceOrder.IsBefore(int.MaxValue, 0));
        Assert.False(SequenceOrder.IsBefore(0, int.MaxValue));
        Assert.False(SequenceOrder.IsBefore(3, 3));
    }
}
