using System.Globalization;
using System.IO.Compression;
using System.Text;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Platform;
using Barnabas.Protocol;
using Barnabas.Records;
using static Barnabas.Coordination.ShareAcknowledgeType;

namespace Barnabas.Broker.Tests;

/// <summary>A share group whose log loses its end (I-140), or whose dead-letter topic is missing (I-109).</summary>
public sealed class ShareFailureTests : IDisposable
{
    private const string Name = "jobs";
    private const string Target = "dlq.jobs";
    private const string DeadLetterKey = "errors.deadletterqueue.topic.name";

    private readonly ShareNode _shared = new();

    private TestNode Node => _shared.Node;

    private DeadLetterFigures Figures => Node.Broker.ShareDelivery!.Counters.DeadLetters.SingleOrDefault().Value;

    [Theory]
    [InlineData(10, 30, 0, 1, "10-39x1")]
    [InlineData(10, 200, 0, 2, "10-209x1")]
    [InlineData(0, 30, 0, 1, "0-29x1")]
    [InlineData(10, 30, 5, 1, "0-4x2 10-39x1")]
    [InlineData(100, 30, 0, 1, "100-129x1")]
    public void New_records_are_delivered_after_the_log_has_lost_its_end(
        int kept, int added, int released, int restarts, string expected)
    {
        Uuid topic = _shared.Create(Name);
        string segment = Path.Combine(Node.Data, $"{Name}-0", $"{0:D20}.log");
        Produce(kept);
        long flushed = kept == 0 ? 0 : new FileInfo(segment).Length;
        Produce(100 - kept);
        using (RawShareMember before = new(Node, Name, topic, "before"))
        {
            Assert.Equal("0-99x1", before.Fetch());
            Assert.Equal(
                ErrorCode.None,
                before.Acknowledge(0, 99, [.. Enumerable.Range(0, 100).Select(i => i < released ? Release : Accept)]));
        }

        Node.Kill();
        using (FileStream file = new(segment, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            file.SetLength(flushed);
        }

        Node.Open();
        Produce(added);
        for (int restart = 1; restart < restarts; restart++)
        {
            Node.Close();
            Node.Open();
        }

        Node.FindCoordinator(Name);
        Assert.Equal((released > 0 ? 0 : kept, added + released), Progress());
        using RawShareMember after = new(Node, Name, topic, "after");
        Assert.Equal(expected, after.Fetch());
        Assert.Equal((released > 0 ? 0 : kept, added + released), Progress());
        int losses = kept < 100 ? 1 : 0;
        Assert.Equal(losses, Node.Broker.ShareDelivery!.Counters[ShareCount.Truncations]);
        Assert.Equal(losses, Warnings($"the log has lost the records from offset {kept} on"));
    }

    [Fact]
    public void Records_that_are_skipped_because_their_segment_was_deleted_are_reported()
    {
        Uuid topic = _shared.Create(Name);
        _shared.Configure(ConfigResource.Topic(Name), "internal.segment.bytes", "200");
        // So that the log has the setting.
        Node.Close();
        Node.Open();
        Array.ForEach([10, 10, 10], Produce);
        Node.Close();
        File.Delete(Path.Combine(Node.Data, $"{Name}-0", $"{10:D20}.log"));
        Node.Open();

        using RawShareMember member = new(Node, Name, topic, "member");
        Assert.Equal("0-9x1", member.Fetch());
        Assert.Equal("20-29x1", member.Fetch());
        using RawConnection connection = Node.Connect();
        DescribeClusterRequest request = new() { IncludeReasons = true, EventsOfGroup = Name };
        Assert.Contains(
            connection.Ask<DescribeClusterResponse>(request, 2).Reasons,
            static reason => reason is { Code: "group-records-missing", Count: 10 });
    }

    // The checksum does not cover the base offset: 10 becomes 65546, 26 and 2. Byte 24 is in the last offset delta.
    [Theory]
    [InlineData(5, 0x01)]
    [InlineData(7, 0x10)]
    [InlineData(7, 0x08)]
    [InlineData(24, 0x40)]
    public void No_records_are_skipped_because_the_offsets_of_a_batch_are_damaged(int position, byte bits)
    {
        Uuid topic = _shared.Create(Name);
        string segment = Path.Combine(Node.Data, $"{Name}-0", $"{0:D20}.log");
        Produce(10);
        long damaged = new FileInfo(segment).Length + position;
        Array.ForEach([1, 10, 10, 10], Produce);
        Flip(segment, damaged, bits);

        using RawShareMember member = new(Node, Name, topic, "member");
        Assert.Equal("0-9x1", member.Fetch());
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 9, Accept));
        Assert.Equal(
            ErrorCode.CorruptMessage, (ErrorCode)RawShareMember.PartitionOf(member.Ask(member.Request())).ErrorCode);
        Assert.Equal(["group-log-damaged"], ReasonCodes());

        Flip(segment, damaged, bits);
        Assert.Equal("10-40x1", member.Fetch());
        Assert.Empty(ReasonCodes());
    }

    [Fact]
    public void A_batch_whose_record_count_is_damaged_is_not_skipped_as_empty()
    {
        Uuid topic = _shared.Create(Name);
        Array.ForEach([1, 1], Produce);
        Flip(Path.Combine(Node.Data, $"{Name}-0", $"{0:D20}.log"), RecordBatch.HeaderSize - 1, 0x01);

        using RawShareMember member = new(Node, Name, topic, "member");
        Assert.Equal("0-1x1", member.Fetch());
    }

    [Fact]
    public void The_log_names_the_command_that_replaces_a_lost_state()
    {
        Uuid topic = _shared.Create(Name);
        _shared.Delete(new SharePartitionKey(Name, topic, 0));

        using RawShareMember member = new(Node, Name, topic, "member");
        member.Send(member.Request());
        ShareNode.Await(() => Node.Events.ShareProblems.Count > 0);

        Assert.Contains("share-groups --reset-offsets", Node.Events.ShareProblems[0], StringComparison.Ordinal);
        Assert.Contains("group-state-missing", ReasonCodes());
    }

    [Fact]
    public void Dead_letters_wait_for_a_missing_topic_over_a_restart_while_the_group_goes_on()
    {
        Uuid topic = _shared.Create(Name, 1, (DeadLetterKey, "failed"), ("share.partition.max.record.locks", "100"));
        RejectOneOf(topic, batches: 5);
        Node.Kill();
        Node.Open();
        Produce(1);
        using RawShareMember member = new(Node, Name, topic, "next");
        Assert.Equal("500-500x1", member.Fetch());
        Assert.Equal(ErrorCode.None, member.Acknowledge(500, 500, Accept));
        ShareNode.Await(() => _shared.DelayOf(Name) is { Topic: "failed", Records: 1, StopsDelivery: false });
        Node.FindCoordinator(Name);
        Assert.Equal((1, 1), Progress());

        _shared.Configure(new ConfigResource(ConfigResourceType.Group, Name), DeadLetterKey, "dlq.jobs");
        ShareNode.Await(() => Progress() == (501, 0));
        DeadLetterFigures figures = Node.Broker.ShareDelivery!.Counters.DeadLetters.Single().Value;
        Assert.Equal((1, 0, null), (figures.Records, figures.DroppedRecords, _shared.DelayOf(Name)));
    }

    [Fact]
    public void Waiting_dead_letters_are_dropped_and_counted_when_the_group_no_longer_has_a_topic_for_them()
    {
        Uuid topic = _shared.Create(Name, 1, (DeadLetterKey, "failed"));
        RejectOneOf(topic, batches: 1);
        ShareNode.Await(() => _shared.DelayOf(Name) is not null);
        _shared.Configure(new ConfigResource(ConfigResourceType.Group, Name), DeadLetterKey, "");
        ShareNode.Await(() => _shared.Summary(Name, topic).StartOffset == 100);
        Assert.Equal(1, Node.Broker.ShareDelivery!.Counters.DeadLetters.Single().Value.DroppedRecords);
        Assert.Equal(1, Warnings("at offsets 1 to 1 are archived without dead letters"));
    }

    [Theory]
    [InlineData(5_000, false)]
    [InlineData(100, true)]
    public void A_record_that_is_too_large_for_its_dead_letter_is_compressed_or_waits(int bytesMax, bool waits)
    {
        Uuid topic = CreateWithCopies("max.message.bytes", $"{bytesMax}");
        string job = new('j', 20_000);
        _shared.Produce(Name, job);
        using RawShareMember member = new(Node, Name, topic, "first");
        Assert.Equal("0-0x1", member.Fetch());
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 0, Reject));
        if (waits)
        {
            ShareNode.Await(
                () => _shared.DelayOf(Name)?.Reason.Contains("max.message.bytes", StringComparison.Ordinal) == true);
            _shared.Configure(ConfigResource.Topic(Target), "max.message.bytes", "100000");
        }

        ShareNode.Await(() => _shared.Summary(Name, topic).StartOffset == 1);
        using FileStream log = new(
            Path.Combine(Node.Data, $"{Target}-0", $"{0:D20}.log"),
            FileMode.Open,
            FileAccess.Read,
            FileShare.ReadWrite);
        // A batch that was built just before the limit was raised is compressed, too.
        log.Position = TestBatch.RecordsAt;
        bool isGzip = (log.ReadByte(), log.ReadByte()) == (0x1F, 0x8B);
        log.Position = TestBatch.RecordsAt;
        using StreamReader records = new(isGzip ? new GZipStream(log, CompressionMode.Decompress) : log);
        Assert.Contains(job, records.ReadToEnd(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("max.message.bytes", "5000", "2000000", "raise the topic's max.message.bytes")]
    [InlineData("segment.bytes", "1048576", "9000000", "raise the topic's segment.bytes")]
    [InlineData("cleanup.policy", "compact", "delete", "InvalidRecord")]
    public void Refused_dead_letters_do_not_hold_back_the_others(string key, string value, string cure, string reason)
    {
        Uuid topic = CreateWithCopies(key, value);
        byte[] noise = new byte[key == "segment.bytes" ? 825_000 : 20_000];
        new Random(1).NextBytes(noise);
        RecordBatchBuilder builder = new(NativeCodecs.Create(), 2 << 20);
        builder.Reset(new RecordBatchTemplate());
        Assert.True(builder.TryAppend(
            TestBatch.Now, OptionalBytes.Null, Encoding.UTF8.GetBytes(Convert.ToBase64String(noise))));
        _shared.Configure(ConfigResource.Topic(Name), "max.message.bytes", "2000000");
        using RawShareMember member = new(Node, Name, topic, "first");
        for (int first = 0; first < 10; first += 5)
        {
            Produce(2);
            _shared.Produce(Name, 0, builder.Build().ToArray());
            Produce(2);
            for (int next = first; next < first + 5;)
            {
                int last = int.Parse(member.Fetch().Split('-', 'x')[^2], CultureInfo.InvariantCulture);
                Assert.Equal(ErrorCode.None, member.Acknowledge(next, last, Reject));
                next = last + 1;
            }
        }

        ShareNode.Await(() => Figures.Records == 8 && _shared.DelayOf(Name) is { Records: 2 });
        Assert.Contains(reason, _shared.DelayOf(Name)!.Reason, StringComparison.Ordinal);

        _shared.Configure(ConfigResource.Topic(Target), key, cure);
        ShareNode.Await(() => _shared.Summary(Name, topic).StartOffset == 10);
        Assert.Equal((10, 0, null), (Figures.Records, Figures.DroppedRecords, _shared.DelayOf(Name)));
    }

    [Fact]
    public void A_record_keeps_its_copy_however_large_its_batch_is_when_expanded()
    {
        Uuid topic = CreateWithCopies("retention.ms", "-1");
        _shared.Configure(ConfigResource.Topic(Name), "max.decompressed.message.bytes", "100000000");
        RecordBatchBuilder builder = new(NativeCodecs.Create(), 100_000_000);
        builder.Reset(new RecordBatchTemplate { Compression = CompressionType.Gzip });
        Assert.True(builder.TryAppend(TestBatch.Now, OptionalBytes.Null, new byte[65 << 20]));
        Assert.True(builder.TryAppend(TestBatch.Now, OptionalBytes.Null, new byte[1]));
        _shared.Produce(Name, 0, builder.Build().ToArray());
        using RawShareMember member = new(Node, Name, topic, "first");
        Assert.Equal("0-1x1", member.Fetch());
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 0, Accept));
        Assert.Equal(ErrorCode.None, member.Acknowledge(1, 1, Reject));
        ShareNode.Await(() => _shared.Summary(Name, topic).StartOffset == 2);
        Assert.Equal((1, 0), (Figures.Records, Figures.DroppedRecords));
    }

    [Fact]
    public void A_dead_letter_whose_record_was_deleted_is_counted_as_dropped()
    {
        Uuid topic = CreateWithCopies("errors.deadletterqueue.group.enable", "false");
        RejectOneOf(topic, batches: 1);
        DeleteRecordsRequest request = new() { TimeoutMs = 30_000 };
        request.Topics.Add(new() { Name = Name, Partitions = [new() { Offset = 100 }] });
        using RawConnection connection = Node.Connect();
        Assert.Equal(0, connection.Ask<DeleteRecordsResponse>(request, 2).Topics[0].Partitions[0].ErrorCode);
        _shared.Configure(ConfigResource.Topic(Target), "errors.deadletterqueue.group.enable", "true");
        ShareNode.Await(() => Warnings("dead letters have only headers") == 1);
        Assert.Equal((1, 1), (Figures.Records, Figures.DroppedRecords));
    }

    [Fact]
    public void Waiting_dead_letters_are_reported_when_their_topic_is_deleted()
    {
        RejectOneOf(_shared.Create(Name, 1, (DeadLetterKey, "failed")), batches: 1);
        DeleteTopicsRequest request = new() { TopicNames = [Name], TimeoutMs = 30_000 };
        using RawConnection connection = Node.Connect();
        Assert.Equal(0, connection.Ask<DeleteTopicsResponse>(request, 5).Responses[0].ErrorCode);
        ShareNode.Await(() => Warnings("1 to 1 no longer wait for the dead-letter topic: their topic was") == 1);
        Assert.Equal(1, Figures.DroppedRecords);
    }

    [Theory]
    [InlineData("reset")]
    [InlineData("deleted")]
    public void A_reset_or_deletion_reports_waiting_dead_letters_and_takes_effect_at_once(string cause)
    {
        Uuid topic = _shared.Create(Name, 1, (DeadLetterKey, "failed"));
        RejectOneOf(topic, batches: 1);
        ShareNode.Await(() => _shared.DelayOf(Name) is not null && Node.Broker.ShareDelivery!.SessionCount == 0);
        SharePartitionKey key = new(Name, topic, 0);
        if (cause == "reset")
        {
            _shared.Initialize(key, stateEpoch: 2, startOffset: 0);
        }
        else
        {
            _shared.Delete(key);
            _shared.Initialize(key, stateEpoch: 1, startOffset: -1);
        }

        Assert.Equal(1, Node.Broker.ShareDelivery!.Counters.DeadLetters.Single().Value.DroppedRecords);
        Assert.Equal(1, Warnings($"1 to 1 no longer wait for the dead-letter topic: the group's offset was {cause}"));

        using RawShareMember member = new(Node, Name, topic, "next");
        // The first fetch finds the leader's state outdated, and gets NOT_LEADER_OR_FOLLOWER.
        Assert.Equal("0-99x1", member.Fetch() is { Length: > 0 } delivered ? delivered : member.Fetch());
        Assert.Null(_shared.DelayOf(Name));
    }

    public void Dispose()
    {
        _shared.Dispose();
        Assert.Empty(Node.Faults);
    }

    private int Warnings(string text) =>
        Node.Events.ShareProblems.Count(problem => problem.Contains(text, StringComparison.Ordinal));

    /// <summary>Creates the source, and a dead-letter topic with this setting.</summary>
    private Uuid CreateWithCopies(string key, string value)
    {
        ConfigResource target = ConfigResource.Topic(Target);
        Node.CreateTopic(Target, 1);
        _shared.Configure(target, "errors.deadletterqueue.group.enable", "true");
        _shared.Configure(target, "max.message.bytes", "2000000");
        _shared.Configure(target, key, value);
        return _shared.Create(Name, 1, (DeadLetterKey, Target), ("errors.deadletterqueue.copy.record.enable", "true"));
    }

    private List<string> ReasonCodes()
    {
        using RawConnection connection = Node.Connect();
        DescribeClusterRequest request = new() { IncludeReasons = true, EventsOfGroup = Name };
        return
        [
            .. connection.Ask<DescribeClusterResponse>(request, 2).Reasons.Select(static reason => reason.Code)
                .Where(static code => code.StartsWith("group-", StringComparison.Ordinal)),
        ];
    }

    private static void Flip(string path, long position, byte bits)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        file.Position = position;
        int value = file.ReadByte();
        file.Position = position;
        file.WriteByte((byte)(value ^ bits));
    }

    private void Produce(int count)
    {
        if (count > 0)
        {
            _shared.Produce(Name, [.. Enumerable.Repeat("job", count)]);
        }
    }

    /// <summary>Rejects offset 1, and accepts all others.</summary>
    private void RejectOneOf(Uuid topic, int batches)
    {
        using RawShareMember member = new(Node, Name, topic, "first");
        for (int first = 0; first < batches * 100; first += 100)
        {
            Produce(100);
            Assert.Equal($"{first}-{first + 99}x1", member.Fetch());
            Assert.Equal(ErrorCode.None, member.Acknowledge(
                first, first + 99, [.. Enumerable.Range(first, 100).Select(static i => i == 1 ? Reject : Accept)]));
        }
    }

    private (long Start, long Lag) Progress()
    {
        using RawConnection connection = Node.Connect();
        DescribeShareGroupOffsetsRequest request = new()
        {
            Groups = [new() { GroupId = Name, Topics = [new() { TopicName = Name, Partitions = [0] }] }],
        };
        var group = connection.Ask<DescribeShareGroupOffsetsResponse>(request, 1).Groups[0];
        Assert.Equal(0, group.ErrorCode);
        var partition = group.Topics[0].Partitions[0];
        Assert.Equal(0, partition.ErrorCode);
        return (partition.StartOffset, partition.Lag);
    }
}
