using Barnabas.Broker;
using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Registry;

/// <summary>
/// Writes the changes of this broker, one at a time. A batch has the sequence number that follows the state from which
/// it was derived, so the partition refuses it if another broker was faster; then the request is decided again.
/// </summary>
internal sealed class TopicWriter(ClusterGateway cluster, SchemasTopic topic, TopicReader reader, Action<string> audit)
{
    private readonly Queue<PendingRequest> _queue = new();
    private PendingRequest? _current;

    private enum Outcome
    {
        Unknown,
        Appended,
        Superseded,
    }

    public void Enqueue(PendingRequest request)
    {
        _queue.Enqueue(request);
        BeginNext();
    }

    private void BeginNext()
    {
        while (_current is not { IsDone: false } && _queue.TryDequeue(out _current))
        {
            if (_current is { IsDone: false } request)
            {
                request.WhenDone = () => cluster.Mailbox.Post(new ActionItem(BeginNext));
                request.Run(topic.ConfirmNoOtherWriter, () => Decide(request));
            }
        }
    }

    private void Decide(PendingRequest request)
    {
        TopicCopy copy = reader.Copy;
        if (cluster.IsStale)
        {
            // The client may have lost its rights since.
            request.Retry(new TopicProblem("this broker has no contact with a controller"), Again);
        }
        else if (topic.Image is not { } image)
        {
            topic.Create(problem => request.Retry(problem ?? new($"{topic.Name} is being created"), Again));
        }
        else if (image.Id != copy.TopicId)
        {
            Again();
        }
        else if (image.PartitionLimit != 1)
        {
            // Only the first is read, so ids in the others would be given out again.
            request.Fail(
                new($"{topic.Name} has {image.PartitionLimit} partitions instead of one", RegistryError.Store));
        }
        else if (!topic.IsCompacted)
        {
            request.Fail(
                new($"{topic.Name} could lose schemas; set cleanup.policy=compact on the topic", RegistryError.Store));
        }
        else if (reader.FindLoss() is { } loss)
        {
            // A registration could get the version of a missing schema, and would replace it on intact replicas too.
            if (reader.IsLossConfirmed)
            {
                request.Fail(loss);
            }
            else
            {
                Again();
            }
        }
        else if (reader.IsUnverified)
        {
            request.Run(reader.Verify, () => Decide(request));
        }
        else if (request.Decide(copy, cluster.Seams.Time) is { } decision)
        {
            Send(request, Prepare(copy, decision));
        }

        void Again() => request.Run(reader.CatchUp, () => Decide(request));
    }

    private Write Prepare(TopicCopy copy, Decision decision)
    {
        RegistryChange change = decision.Change!;
        RegistryRecord marker = RegistryRecord.Marker(
            change.Context,
            Math.Max(copy.State.MaxId(change.Context), change.ReservedId),
            copy.State.VersionCount + change.AddedVersions,
            copy.State.Digest.After([.. change.Records, RegistryRecord.MarkerTombstone(change.Context)]),
            copy.NextOffset + change.Records.Count,
            Uuid.Random(cluster.Seams.Entropy).ToString());
        RecordBatchBuilder builder = new(cluster.Codecs, Array.MaxLength);
        builder.Reset(new RecordBatchTemplate { Producer = TopicCopy.Producer, BaseSequence = copy.NextSequence });
        foreach (RegistryRecord record in change.Records.Append(marker))
        {
            builder.TryAppend(cluster.Seams.Time.UnixMilliseconds, record.Key, record.Value);
        }

        Write write = new(copy, copy.NextSequence, builder.Build(), decision);
        copy.MarkerRead = (sequence, value) =>
        {
            if (sequence == write.Sequence)
            {
                write.Outcome = value.AsSpan().SequenceEqual(marker.Value) ? Outcome.Appended : Outcome.Superseded;
            }
        };
        return write;
    }

    private void Send(PendingRequest request, Write write)
    {
        bool wasInDoubt = request.IsInDoubt;
        request.IsInDoubt = true;
        topic.Produce(write.Copy.TopicId, write.Batch, problem =>
        {
            request.IsInDoubt = wasInDoubt || problem is not { IsRetriable: false };
            request.Run(
                problem is null ? done => ReadBack(write, done) : reader.CatchUp,
                () => Conclude(request, write, problem));
        });
    }

    /// <summary>A fetch returns only what is committed, so a write that is found needs no other proof.</summary>
    private void ReadBack(Write write, Action<TopicProblem?> done) => reader.ReadMore(() =>
    {
        if (write.Outcome == Outcome.Appended)
        {
            done(null);
        }
        else
        {
            reader.CatchUp(done);
        }
    });

    private void Conclude(PendingRequest request, Write write, TopicProblem? problem)
    {
        if (write.Outcome == Outcome.Appended && reader.Copy == write.Copy)
        {
            audit($"{request.Client} {write.Decision.Change!.Description}");
            request.Respond(write.Decision.Response);
        }
        else if (write.Outcome == Outcome.Superseded)
        {
            request.IsInDoubt = false;
            Decide(request);
        }
        else if (reader.Copy != write.Copy || write.Copy.NextSequence != write.Sequence)
        {
            // Deciding again could apply it twice, for example by deleting two "latest" versions.
            request.Fail(new TopicProblem($"{topic.Name} was compacted or replaced during the write"));
        }
        else
        {
            request.Retry(problem ?? new($"{topic.Name} does not show the write"), () => Send(request, write));
        }
    }

    private sealed record Write(TopicCopy Copy, int Sequence, Memory<byte> Batch, Decision Decision)
    {
        public Outcome Outcome { get; set; }
    }
}
