using Barnabas.Broker;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Registry;

/// <summary>Brings this broker's copy up to date. Callers that arrive during one round share the next.</summary>
internal sealed class TopicReader(ClusterGateway cluster, SchemasTopic topic, Action<string> warn)
{
    private const long Never = long.MinValue;

    private static readonly TimeSpan AbsenceMin = TimeSpan.FromSeconds(3);

    private List<Action<TopicProblem?>> _waiting = [];
    private List<Action<TopicProblem?>>? _round;
    private volatile TopicCopy _published = new(default, 0);

    /// <summary>Becomes the published one when it has caught up. Null if the topic is to be reread.</summary>
    private TopicCopy? _reading;

    /// <summary>A fetch whose check got no answer. Fetching it again would use up the quota for the check.</summary>
    private (TopicCopy Copy, LeaderEpoch Epoch, DoubtfulBatch Batch, FetchResponse.PartitionData? Result)? _unchecked;
    private MonotonicTime _readAt;
    private TopicProblem? _reportedDamage;
    private bool _isLossReported;

    /// <summary>That of the leader from which the topic was read again because of the present difference.</summary>
    private LeaderEpoch _rereadEpoch = LeaderEpoch.None;

    /// <summary>The last leader that has reported no gap in its log.</summary>
    private (Uuid TopicId, LeaderEpoch Epoch) _withoutGap;

    /// <summary>The last leader that has reported no gap, but lacked records of <see cref="Copy"/> there.</summary>
    private (Uuid TopicId, LeaderEpoch Epoch, long End) _incomplete;
    private long _roundBeganAt;
    private long _currentAsOf = Never;

    /// <summary>From any thread.</summary>
    public TopicCopy Copy => _published;

    /// <summary>Reading the topic again has not ended what <see cref="FindLoss"/> finds.</summary>
    public bool IsLossConfirmed => _isLossReported && _reading == _published;

    /// <summary>True if neither a checksum nor the leader shows that <see cref="Copy"/> lacks no record.</summary>
    public bool IsUnverified => _published is { NextOffset: > 0 } copy
        && !copy.State.Digest.IsComparable(copy.NextOffset)
        && (_withoutGap != (copy.TopicId, copy.FirstEpoch) || copy.ConfirmedEpoch != copy.FirstEpoch);

    /// <summary>
    /// True if <see cref="Copy"/>, when read after this call, has every write that was acknowledged that long ago. From
    /// any thread.
    /// </summary>
    public bool LagsLessThan(TimeSpan lag) =>
        Volatile.Read(ref _currentAsOf) is not Never and var time && cluster.Seams.Time.GetElapsedTime(time) < lag;

    /// <summary>Null unless <see cref="Copy"/> and that of the last writer differ.</summary>
    public TopicProblem? FindLoss() => _published.DiffersFromWriter
        ? new(
            (_published.State.MissingVersions is > 0 and int missing ? $"{missing} versions of schemas" : "records")
            + $" are missing from {topic.Name} as this broker or the last writer has read it. "
            + SchemasTopic.LossRemedy,
            RegistryError.Store)
        : null;

    /// <summary>On success, <see cref="Copy"/> has every write that was acknowledged before this call.</summary>
    public void CatchUp(Action<TopicProblem?> done)
    {
        _waiting.Add(done);
        BeginRound();
    }

    /// <summary>Like <see cref="CatchUp"/>, but reads all from one leader, and fails if its log has a gap.</summary>
    public void Verify(Action<TopicProblem?> done)
    {
        if (topic.Image is not { } image || SchemasTopic.PartitionOf(image) is not { } partition)
        {
            done(new TopicProblem($"{topic.Name} has no leader"));
            return;
        }

        if (_incomplete == (image.Id, partition.LeaderEpoch, _published.NextOffset))
        {
            done(new TopicProblem(
                $"records are missing from {topic.Name} on its leader, broker {partition.Leader}, or as this broker "
                + $"has read it. If that leader is complete, restart this broker. {SchemasTopic.LossRemedy}",
                RegistryError.Store));
            return;
        }

        topic.ConfirmNoGap(partition.Leader, problem =>
        {
            if (problem is null)
            {
                _withoutGap = (image.Id, partition.LeaderEpoch);
                CatchUp(done);
            }
            else
            {
                done(problem);
            }
        });
    }

    /// <summary>
    /// Tries to read the next committed batches without asking where the topic ends. <see cref="Copy"/> may still lag.
    /// </summary>
    public void ReadMore(Action done)
    {
        TopicCopy copy = _published;
        if (_round is not null || _reading != copy || !LagsLessThan(AbsenceMin) || topic.Image is not { } image
            || image.Id != copy.TopicId || SchemasTopic.PartitionOf(image) is not { } partition)
        {
            done();
            return;
        }

        (_round, _roundBeganAt) = ([_ => done()], _currentAsOf);
        ReadOnce(copy, partition, end: copy.NextOffset, EndRound);
    }

    private static ReadOnlySpan<byte> BatchesOf(FetchResponse.PartitionData? result) =>
        result?.Records is { } records ? records.Span : [];

    private void BeginRound()
    {
        if (_round is not null || _waiting is [])
        {
            return;
        }

        (_round, _waiting) = (_waiting, []);
        _roundBeganAt = cluster.Seams.Time.GetTimestamp();
        if (topic.Image is not { } image)
        {
            _reading = null;
            Publish(new TopicCopy(default, 0));
            topic.ConfirmAbsence(EndRound);
        }
        else if (SchemasTopic.PartitionOf(image) is not { } partition)
        {
            EndRound(new TopicProblem($"{topic.Name} has no leader"));
        }
        else
        {
            new EndQuery(topic, partition, (end, problem) => OnEnd(image.Id, partition, end, problem)).Start();
        }
    }

    private void OnEnd(Uuid topicId, PartitionImage partition, long end, TopicProblem? problem)
    {
        TimeSpan absence = cluster.Mailbox.Now - _readAt;
        bool mayMissTombstones = absence > AbsenceMin && absence > topic.Settings.DeleteRetention / 2;
        if (mayMissTombstones)
        {
            // The published copy may have deleted records, so the next one is not compared with it.
            _withoutGap = default;
        }

        bool verifies =
            _withoutGap == (topicId, partition.LeaderEpoch) && _reading?.FirstEpoch != partition.LeaderEpoch;
        if (problem is not null)
        {
            EndRound(problem);
        }
        else if (_reading is { } copy && copy.TopicId == topicId && !mayMissTombstones && !verifies)
        {
            ReadTo(copy, partition, end);
        }
        else
        {
            topic.ListOffset(partition.Leader, partition.LeaderEpoch, SchemasTopic.Earliest, start =>
            {
                if (TopicProblem.Of($"reading {topic.Name}", start?.ErrorCode) is { } failure)
                {
                    EndRound(failure);
                    return;
                }

                _reading = new TopicCopy(topicId, start!.Offset) { FirstEpoch = partition.LeaderEpoch };
                ReadTo(_reading, partition, end);
            });
        }
    }

    private void ReadTo(TopicCopy copy, PartitionImage partition, long end)
    {
        _readAt = cluster.Mailbox.Now;
        if (copy.NextOffset >= end && copy.ConfirmedEpoch == partition.LeaderEpoch)
        {
            Conclude(copy, partition.LeaderEpoch);
            return;
        }

        ReadOnce(copy, partition, end, problem =>
        {
            if (problem is not null)
            {
                EndRound(problem);
                return;
            }

            copy.ConfirmedEpoch = partition.LeaderEpoch;
            ReadTo(copy, partition, end);
        });
    }

    /// <summary>
    /// A copy that differs is read again, once from each leader: this one may be complete, or compaction may have
    /// overtaken the reading.
    /// </summary>
    private void Conclude(TopicCopy copy, LeaderEpoch epoch)
    {
        if (_withoutGap == (copy.TopicId, epoch) && LacksPublishedRecords(copy))
        {
            // Compaction for a later record may explain it, so both are compared again when the published one grows.
            _incomplete = (copy.TopicId, epoch, _published.NextOffset);
            _withoutGap = default;
            RepeatRound(_published);
            return;
        }

        bool rereads = copy.DiffersFromWriter && _rereadEpoch != epoch;
        _rereadEpoch = copy.DiffersFromWriter ? epoch : LeaderEpoch.None;
        if (!rereads)
        {
            Publish(copy);
            ReportLoss();
            EndRound(null);
            return;
        }

        if (copy == _published && !_isLossReported)
        {
            warn($"The last writer of {topic.Name} had other records than this broker, which reads the topic again.");
        }

        RepeatRound(null);
    }

    /// <summary>Without a checksum, the earlier copy is the only evidence of a gap that the leader overlooks.</summary>
    private bool LacksPublishedRecords(TopicCopy copy) => copy != _published
        && copy.TopicId == _published.TopicId
        && copy.NextOffset >= _published.NextOffset
        && !copy.State.Digest.IsComparable(copy.NextOffset)
        && _published.State.Digest.HasValueMissingIn(copy.State.Digest);

    private void RepeatRound(TopicCopy? reading)
    {
        _waiting.InsertRange(0, _round!);
        (_reading, _round) = (reading, null);
        BeginRound();
    }

    /// <param name="refuted">It was not found at its offset. It is damaged, unless compaction has changed it.</param>
    private void ReadOnce(
        TopicCopy copy, PartitionImage partition, long end, Action<TopicProblem?> done, DoubtfulBatch? refuted = null)
    {
        if (_unchecked is { } kept && kept.Copy == copy && kept.Epoch == partition.LeaderEpoch)
        {
            _unchecked = null;
            Check(kept.Batch, kept.Result);
            return;
        }

        _unchecked = null;
        topic.Fetch(copy.TopicId, partition, copy.NextOffset, copy.LastEpoch, result =>
        {
            if (DoubtfulBatch.Find(BatchesOf(result), copy.NextOffset) is not { } doubtful)
            {
                done(Apply(copy, result, end));
            }
            else if (doubtful.Position > 0)
            {
                // The next fetch begins with it. A check that fails, as under a quota, must not cost the others.
                done(Apply(copy, result, end, doubtful.Position));
            }
            else if (doubtful == refuted)
            {
                done(ReportDamage(copy));
            }
            else
            {
                Check(doubtful, result);
            }
        });

        void Check(DoubtfulBatch doubtful, FetchResponse.PartitionData? result) =>
            topic.Fetch(copy.TopicId, partition, doubtful.LastOffset, LeaderEpoch.None, again =>
            {
                if (doubtful.IsConfirmedBy(BatchesOf(again)))
                {
                    done(Apply(copy, result, end));
                }
                else if ((ErrorCode?)again?.ErrorCode
                    is ErrorCode.None or ErrorCode.OffsetOutOfRange or ErrorCode.CorruptMessage)
                {
                    ReadOnce(copy, partition, end, done, doubtful);
                }
                else
                {
                    _unchecked = (copy, partition.LeaderEpoch, doubtful, result);
                    done(TopicProblem.Of($"reading {topic.Name}", again?.ErrorCode));
                }
            });
    }

    /// <summary>Records and clients still have the ids that the topic has lost, so these stay used.</summary>
    private void Publish(TopicCopy copy)
    {
        TopicCopy former = _published;
        if (copy == former)
        {
            return;
        }

        if (copy.TopicId != former.TopicId && former.State.Subjects.Any())
        {
            warn($"{topic.Name} was deleted, so records with its schemas cannot be read. This broker does not give "
                + "their ids out again, but after a restart it may. To prevent that, import the schemas, or reserve "
                + $"the ids with PUT /mode?maxId={former.State.MaxId(Subject.DefaultContext)}, and likewise in other "
                + "contexts.");
        }

        copy.State.ReserveIdsOf(former.State);
        copy.State.Digest.ForgetTombstones();
        (_published, _isLossReported) = (copy, false);
    }

    /// <param name="size">How much of the result is replayed; by default all.</param>
    private TopicProblem? Apply(TopicCopy copy, FetchResponse.PartitionData? result, long end, int? size = null)
    {
        long before = copy.NextOffset;
        if (result is { ErrorCode: (short)ErrorCode.OffsetOutOfRange } or { DivergingEpoch.EndOffset: >= 0 })
        {
            warn($"{topic.Name} was truncated, so schemas may be lost. The schema registry reads it again.");
            _reading = null;
            return new TopicProblem($"{topic.Name} was truncated");
        }

        if (result is { ErrorCode: (short)ErrorCode.CorruptMessage })
        {
            return ReportDamage(copy);
        }

        ReadOnlySpan<byte> batches = BatchesOf(result);
        batches = batches[..(size ?? batches.Length)];
        return TopicProblem.Of($"reading {topic.Name}", result?.ErrorCode)
            ?? (copy.TryReplay(batches, [.. result!.AbortedTransactions ?? []], cluster.Codecs, warn)
                ? null
                : ReportDamage(copy))
            ?? (copy.NextOffset == before && before < end ? ExplainStop(result!, before) : null);
    }

    private TopicProblem ExplainStop(FetchResponse.PartitionData result, long offset) => new(
        result.LastStableOffset <= offset && offset < result.HighWatermark
            ? $"another program has an open transaction at offset {result.LastStableOffset} of {topic.Name}. Let it "
                + "end, or see 'barnabas transactions describe-producers' and 'abort'"
            : $"{topic.Name} has nothing at offset {offset}");

    private void ReportLoss()
    {
        TopicProblem? loss = FindLoss();
        if (loss is not null && !_isLossReported)
        {
            warn($"The schema registry refuses changes: {loss.Reason}.");
        }

        _isLossReported = loss is not null;
        if (_isLossReported)
        {
            _published.State.Digest.Confirm();
        }
    }

    private TopicProblem ReportDamage(TopicCopy copy)
    {
        TopicProblem damage = new(
            $"the leader's replica of {topic.Name} is damaged at or after offset {copy.NextOffset}. Stop that broker "
            + "and run 'barnabas fsck'; set the replica aside if there is another, or else restore it from a backup",
            RegistryError.Store);
        if (damage != _reportedDamage)
        {
            warn($"The schema registry cannot read on: {damage.Reason}.");
            _reportedDamage = damage;
        }

        return damage;
    }

    private void EndRound(TopicProblem? problem)
    {
        if (problem is null)
        {
            Volatile.Write(ref _currentAsOf, _roundBeganAt);
        }

        // Posted one by one, so that a failure of one caller does not reach the others.
        _round!.ForEach(done => cluster.Mailbox.Post(new ActionItem(() => done(problem))));
        _round = null;
        BeginRound();
    }
}
