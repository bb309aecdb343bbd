using System.Text;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Platform;
using Barnabas.Protocol;
using Barnabas.Records;
using static Barnabas.Coordination.ShareAcknowledgeType;

namespace Barnabas.Broker.Tests;

public sealed class ShareFetchTests(ShareNode shared) : IClassFixture<ShareNode>, IDisposable
{
    private TestNode Node => shared.Node;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Members_share_a_partition_and_what_they_accept_is_stored(short version)
    {
        string name = $"basic{version}";
        Uuid topic = shared.Create(name);
        shared.Produce(name, "a", "b");
        shared.Produce(name, new string('c', 100_000));
        using RawShareMember one = new(Node, name, topic, "one", version), two = new(Node, name, topic, "two", version);

        ShareFetchResponse first = one.Ask(one.Request(maxRecords: 1));
        Assert.Equal(("0-1x1", 30_000), (RawShareMember.Describe(first), first.AcquisitionLockTimeoutMs));
        Assert.Equal(["a", "b"], Values(RawShareMember.PartitionOf(first).Records!.Value));
        ShareFetchResponse second = two.Ask(two.Request());
        Assert.Equal([new string('c', 100_000)], Values(RawShareMember.PartitionOf(second).Records!.Value));

        Assert.Equal(ErrorCode.InvalidRecordState, one.Acknowledge(2, 2, Accept));
        Assert.Equal(ErrorCode.None, two.Acknowledge(2, 2, Accept));
        Assert.Equal((0, 1), Stored(name, topic));
        ShareFetchRequest again = one.Request();
        again.Topics[0].Partitions[0].AcknowledgementBatches.Add(new() { LastOffset = 1, AcknowledgeTypes = [1, 2] });
        Assert.Equal("1-1x2", RawShareMember.Describe(one.Ask(again)));
        Assert.Equal(ErrorCode.None, one.Acknowledge(1, 1, Reject));
        Assert.Equal((3, 0), Stored(name, topic));
    }

    [Fact]
    public void A_waiting_fetch_is_woken_by_an_append_a_release_a_lost_connection_and_a_lock_timeout()
    {
        Uuid topic = shared.Create("woken", 1, ("share.record.lock.duration.ms", "60000"));
        using RawShareMember one = Member("woken", topic, "one"), two = Member("woken", topic, "two");
        one.Send(one.Request());
        ShareNode.Await(() => shared.Summary("woken", topic).StartOffset == 0);
        shared.Produce("woken", "a");
        Assert.Equal("0-0x1", RawShareMember.Describe(one.Receive()));

        two.Send(two.Request());
        Assert.Equal(ErrorCode.None, one.Acknowledge(0, 0, Release));
        Assert.Equal("0-0x2", RawShareMember.Describe(two.Receive()));

        one.Send(one.Request());
        two.Dispose();
        Assert.Equal("0-0x3", RawShareMember.Describe(one.Receive()));

        topic = shared.Create("timeout", 1, ("share.record.lock.duration.ms", "1000"));
        shared.Produce("timeout", "a");
        using RawShareMember slow = Member("timeout", topic, "slow"), next = Member("timeout", topic, "next");
        Assert.Equal("0-0x1", slow.Fetch());
        Assert.Equal("0-0x2", next.Fetch());
        Assert.Equal(ErrorCode.InvalidRecordState, slow.Acknowledge(0, 0, Accept));
    }

    [Fact]
    public void All_waiting_members_get_records_when_room_is_made()
    {
        Uuid topic = shared.Create("room", 1, ("share.partition.max.record.locks", "100"));
        shared.Produce("room", [.. Enumerable.Repeat("x", 100)]);
        shared.Produce("room", "y");
        shared.Produce("room", "z");
        using RawShareMember one = Member("room", topic, "1"), two = Member("room", topic, "2");
        using RawShareMember three = Member("room", topic, "3");
        Assert.Equal("0-99x1", one.Fetch());
        Assert.Equal(["", ""], [two.Fetch(maxWaitMs: 0), three.Fetch(maxWaitMs: 0)]);

        two.Send(two.Request(maxRecords: 1));
        three.Send(three.Request(maxRecords: 1));
        Assert.Equal(ErrorCode.None, one.Acknowledge(0, 99, Accept));
        Assert.Equal(
            ["100-100x1", "101-101x1"],
            new[] { two.Receive(), three.Receive() }.Select(RawShareMember.Describe).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_fetch_that_waits_for_more_bytes_does_not_hold_back_others()
    {
        Uuid topic = shared.Create("bytes");
        using RawShareMember greedy = Member("bytes", topic, "greedy"), modest = Member("bytes", topic, "modest");
        ShareFetchRequest request = greedy.Request();
        request.MinBytes = 5000;
        greedy.Send(request);
        ShareNode.Await(() => shared.Summary("bytes", topic).StartOffset == 0);
        modest.Send(modest.Request());
        shared.Produce("bytes", "a");
        Assert.Equal("0-0x1", RawShareMember.Describe(modest.Receive()));
        shared.Produce("bytes", new string('b', 5000));
        Assert.Equal("1-1x1", RawShareMember.Describe(greedy.Receive()));
    }

    [Fact]
    public void The_record_limit_holds_over_partitions_which_take_turns()
    {
        Uuid topic = shared.Create("limit", partitions: 2);
        shared.Produce("limit", 0, TestBatch.Of("a", "b", "c", "d", "e", "f"));
        shared.Produce("limit", 1, TestBatch.Of("a", "b", "c", "d", "e", "f"));
        using RawShareMember member = new(Node, "limit", topic, "m") { Partitions = 2 };
        List<(int Partition, long First, long Last)> got = [];
        while (got.Count < 6)
        {
            ShareFetchRequest request = member.Request(maxRecords: 2);
            request.ShareAcquireMode = 1;
            got.Add(member.Ask(request).Responses.Single().Partitions
                .SelectMany(static partition => partition.AcquiredRecords, static (one, range) =>
                    (one.PartitionIndex, range.FirstOffset, range.LastOffset))
                .Single());
        }

        Assert.Equal([(0, 0, 1), (0, 2, 3), (0, 4, 5), (1, 0, 1), (1, 2, 3), (1, 4, 5)], got.Order());
    }

    [Fact]
    public void Read_committed_skips_aborted_records_and_waits_for_open_transactions()
    {
        Uuid topic = shared.Create("txn", 1, ("share.isolation.level", "read_committed"));
        using RawConnection connection = Node.Connect();
        TransactionalClient producer = new(connection, "txn");
        producer.Init();
        Assert.Equal(ErrorCode.None, producer.Send("txn", 0, "aborted"));
        shared.Produce("txn", "plain");
        using RawShareMember member = Member("txn", topic, "m");
        Assert.Equal("", member.Fetch(maxWaitMs: 50));

        Assert.Equal(ErrorCode.None, producer.End(commit: false));
        Assert.Equal("1-2x1", member.Fetch());
        Assert.Equal(ErrorCode.None, member.Acknowledge(1, 2, Accept, Gap));
        Assert.Equal((3, 0), Stored("txn", topic));
    }

    [Theory]
    [InlineData("latest", "latest", 2)]
    [InlineData("hour", "by_duration:PT1H", 1)]
    [InlineData("second", "by_duration:PT0.5S", 2)]
    [InlineData("ages", "by_duration:P99999999999999999999D", 0)]
    public void The_first_start_offset_is_stored_before_anything_is_delivered(string name, string reset, long start)
    {
        Uuid topic = shared.Create(name, 1, ("share.auto.offset.reset", reset));
        shared.Produce(name, 0, TestBatch.Of(new RecordBatchTemplate(), TestBatch.Now - 7_200_000, "old"));
        shared.Produce(name, 0, TestBatch.Of(new RecordBatchTemplate(), TestBatch.Now - 60_000, "recent"));
        using RawShareMember member = Member(name, topic, "m");
        member.Fetch(maxWaitMs: 0);
        ShareNode.Await(() => shared.Summary(name, topic).StartOffset >= 0);
        Assert.Equal(start, shared.Summary(name, topic).StartOffset);
    }

    [Fact]
    public void Deleted_records_are_skipped_and_a_reset_of_the_offsets_fences_the_leader()
    {
        Uuid topic = shared.Create("moved");
        shared.Produce("moved", "a", "b", "c");
        using RawShareMember member = Member("moved", topic, "m");
        Assert.Equal("0-2x1", member.Fetch());
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 2, Release));
        member.Connection.Ask<DeleteRecordsResponse>(
            new DeleteRecordsRequest { Topics = [new() { Name = "moved", Partitions = [new() { Offset = 1 }] }] }, 2);
        Assert.Equal("1-2x2", member.Fetch());

        shared.Initialize(new SharePartitionKey("moved", topic, 0), stateEpoch: 2, startOffset: 2);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, member.Acknowledge(1, 2, Accept));
        Assert.Equal("2-2x1", member.Fetch());
    }

    [Fact]
    public void Rejected_and_exhausted_records_go_to_a_dead_letter_topic_that_is_created_for_them()
    {
        Uuid topic = shared.Create(
            "dead",
            1,
            ("errors.deadletterqueue.topic.name", "dlq.dead"),
            ("errors.deadletterqueue.copy.record.enable", "true"),
            ("share.delivery.count.limit", "2"));
        RecordBatchTemplate zipped = new() { Compression = CompressionType.Gzip };
        shared.Produce("dead", 0, TestBatch.Of(zipped, "good", "rejected", "exhausted"));
        using RawShareMember member = Member("dead", topic, "m");
        Assert.Equal("0-2x1", member.Fetch());
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 2, Accept, Reject, Release));
        Assert.Equal("2-2x2", member.Fetch());
        Assert.Equal(ErrorCode.None, member.Acknowledge(2, 2, Release));
        ShareNode.Await(() => Stored("dead", topic) == (3, 0));

        const string Source = "__dlq.errors.topic=dead __dlq.errors.partition=0 __dlq.errors.offset=";
        Assert.Equal(
            [
                $"rejected {Source}1 __dlq.errors.group=dead __dlq.errors.delivery.count=1 "
                    + "__dlq.errors.message=Offset rejected by client.",
                $"exhausted {Source}2 __dlq.errors.group=dead __dlq.errors.delivery.count=2 "
                    + "__dlq.errors.message=Offset delivery count exceeded the threshold.",
            ],
            Values(member.Connection.Ask<FetchResponse>(Wire.Fetch("dlq.dead", 0), 12)
                .Responses[0].Partitions[0].Records!.Value));
    }

    [Theory]
    [InlineData("disabled", false, 3_000_000, "does not have errors.deadletterqueue.group.enable=true", 0)]
    [InlineData("tiny", true, 10, "has failed with MessageTooLarge", 0)]
    [InlineData("small", true, 500, "has failed with MessageTooLarge", 2)]
    [InlineData("large", true, 3_000_000, null, 3)]
    public void Dead_letters_follow_the_settings_of_their_topic(
        string name, bool isEnabled, int bytesMax, string? refusal, int writtenAtOnce)
    {
        Node.CreateTopic(
            $"dlq.{name}",
            1,
            ("errors.deadletterqueue.group.enable", $"{isEnabled}"),
            ("max.message.bytes", $"{bytesMax}"));
        Uuid topic = shared.Create(
            name,
            1,
            ("errors.deadletterqueue.topic.name", $"dlq.{name}"),
            ("errors.deadletterqueue.copy.record.enable", "true"));
        RecordBatchTemplate zipped = new() { Compression = CompressionType.Gzip };
        shared.Produce(name, 0, TestBatch.Of(zipped, "a", new string('b', 2_000_000), "c"));
        using RawShareMember member = Member(name, topic, "m");
        Assert.Equal("0-2x1", member.Fetch());
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 2, Reject));
        if (refusal is not null)
        {
            ShareNode.Await(() => shared.DelayOf(name)?.Reason.Contains(refusal, StringComparison.Ordinal) == true);
            ShareNode.Await(() => shared.DelayOf(name)?.Records == 3 - writtenAtOnce);
            Assert.Equal(writtenAtOnce, Written().Count);
            ShareNode.Await(() => Stored(name, topic) == (writtenAtOnce == 0 ? (0, 0) : (1, 1)));
            ConfigResource letters = new(ConfigResourceType.Topic, $"dlq.{name}");
            shared.Configure(letters, "max.message.bytes", "3000000");
            shared.Configure(letters, "errors.deadletterqueue.group.enable", "true");
        }

        ShareNode.Await(() => Stored(name, topic) == (3, 0));
        List<string> written = Written();
        Assert.Equal((3, 1), (written.Count, written.Count(static text => text.Length >= 2_000_000)));

        List<string> Written() => Values(member.Connection
            .Ask<FetchResponse>(Wire.Fetch($"dlq.{name}", 0, maxBytes: 1 << 24), 12)
            .Responses[0].Partitions[0].Records!.Value);
    }

    [Fact]
    public void Invalid_acknowledgements_are_refused_as_a_whole()
    {
        Uuid topic = shared.Create("invalid");
        shared.Produce("invalid", "a", "b", "c", "d");
        using RawShareMember member = Member("invalid", topic, "m");
        Assert.Equal("0-3x1", member.Fetch());

        Assert.Equal(ErrorCode.InvalidRequest, member.Acknowledge(1, 0, Accept));
        Assert.Equal(ErrorCode.InvalidRequest, member.Acknowledge(0, 3));
        Assert.Equal(ErrorCode.InvalidRequest, member.Acknowledge(0, 3, Accept, Accept));
        Assert.Equal(ErrorCode.InvalidRequest, member.Acknowledge(0, 3, (ShareAcknowledgeType)5));
        Assert.Equal(ErrorCode.InvalidRequest, member.Acknowledge(0, long.MaxValue, Accept));
        Assert.Equal(ErrorCode.InvalidRequest, member.Acknowledge((2, 3, [Accept]), (0, 1, [Accept])));
        Assert.Equal(ErrorCode.InvalidRequest, member.Acknowledge((0, 2, [Accept]), (1, 3, [Accept])));
        Assert.Equal(ErrorCode.InvalidRecordState, member.Acknowledge((0, 1, [Accept]), (1, 3, [Accept])));
        ShareAcknowledgeType[] alternating = [.. Enumerable.Range(0, 300_000).Select(static i => Accept + (i & 1))];
        Assert.Equal(ErrorCode.InvalidRequest, member.Acknowledge(0, alternating.Length - 1, alternating));

        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 3, Renew));
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 3, Accept));
    }

    [Fact]
    public void Sessions_check_their_epochs_and_release_records_when_they_close()
    {
        Uuid topic = shared.Create("epochs");
        shared.Produce("epochs", "a", "b");
        using RawShareMember member = Member("epochs", topic, "m");
        Assert.Equal(ErrorCode.InvalidShareSessionEpoch, member.Acknowledge(0, 0, Accept));
        Assert.Equal(ErrorCode.ShareSessionNotFound, (ErrorCode)member.Ask(member.Request()).ErrorCode);
        member.Epoch = 0;
        Assert.Equal("0-1x1", member.Fetch());
        member.Epoch = 5;
        Assert.Equal(ErrorCode.InvalidShareSessionEpoch, (ErrorCode)member.Ask(member.Request()).ErrorCode);

        member.Epoch = -1;
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 0, Accept));
        member.Epoch = 1;
        Assert.Equal(ErrorCode.ShareSessionNotFound, member.Acknowledge(1, 1, Accept));
        member.Epoch = 0;
        Assert.Equal("1-1x2", member.Fetch());

        using RawShareMember nameless = Member("epochs", topic, new string('m', 37));
        Assert.Equal(ErrorCode.InvalidRequest, (ErrorCode)nameless.Ask(nameless.Request()).ErrorCode);
        using RawShareMember lost = Member("epochs", new Uuid(1, 2), "lost");
        Assert.Equal((short)ErrorCode.UnknownTopicId, RawShareMember.PartitionOf(lost.Ask(lost.Request())).ErrorCode);
    }

    [Fact]
    public void Sessions_and_their_partitions_are_limited_and_end_with_their_connection()
    {
        Uuid topic = shared.Create("many");
        ShareNode.Await(() => Node.Broker.ShareDelivery is null or { SessionCount: 0 });
        using (RawShareMember member = new(Node, "many", topic, "m") { Partitions = 20_000 })
        {
            Assert.Equal(ErrorCode.ShareSessionLimitReached, (ErrorCode)member.Ask(member.Request(10)).ErrorCode);
        }

        using (RawShareMember member = Member("many", topic, "m"))
        {
            for (int i = 0; i <= ShareNode.SessionsMax; i++)
            {
                ShareFetchRequest request = member.Request(maxWaitMs: 0);
                (request.MemberId, request.ShareSessionEpoch) = ($"m{i}", 0);
                Assert.Equal(
                    i < ShareNode.SessionsMax ? ErrorCode.None : ErrorCode.ShareSessionLimitReached,
                    (ErrorCode)member.Ask(request).ErrorCode);
            }
        }

        ShareDelivery delivery = Node.Broker.ShareDelivery!;
        ShareNode.Await(() => delivery is { SessionCount: 0, SessionPartitionCount: 0 } && !delivery.Partitions.Any());
    }

    public void Dispose() => Assert.Empty(Node.Faults);

    /// <summary>The value and the headers of each record.</summary>
    private static List<string> Values(ReadOnlyMemory<byte> batches)
    {
        List<string> values = [];
        foreach (RecordBatch batch in new RecordBatchIterator(batches.Span))
        {
            RecordReader records = new RecordScratch().Read(batch, NativeCodecs.Create(), DecompressionLimit.Default);
            foreach (Records.Record record in records)
            {
                StringBuilder text = new(Encoding.UTF8.GetString(record.Value.Span));
                for (RecordHeaderReader headers = record.Headers; headers.MoveNext();)
                {
                    text.Append(' ').Append(Encoding.UTF8.GetString(headers.Key))
                        .Append('=').Append(Encoding.UTF8.GetString(headers.Value.Span));
                }

                values.Add(text.ToString());
            }
        }

        return values;
    }

    private RawShareMember Member(string group, Uuid topic, string id) => new(Node, group, topic, id);

    private (long Start, int Complete) Stored(string group, Uuid topic) =>
        shared.Summary(group, topic) is var state ? (state.StartOffset, state.DeliveryCompleteCount) : default;
}
