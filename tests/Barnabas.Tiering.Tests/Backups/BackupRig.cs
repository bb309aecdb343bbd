using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Storage;

namespace Barnabas.Tiering.Tests;

/// <summary>The backup of one partition, with real logs on a simulated disk.</summary>
internal sealed class BackupRig
{
    public static readonly TopicIdPartition Id = new(new(7, 7), 0);

    private readonly StoreRig _stores;
    private readonly LogServices _services;
    private int _directories;

    public BackupRig(ulong seed = 1)
    {
        _stores = new(seed);
        (CompressionCodecs codecs, RecordScratchPool scratch) = (new(), new(1));
        _services = new(_stores.Seams.Disk, _stores.Seams.Entropy, new(codecs, scratch), codecs, scratch);
        Folder = new(Bucket, StoreRig.Settings("s3"), "first");
        MessageAndVersion[] records =
        [
            new(new TopicRecord { Name = "orders", TopicId = Id.TopicId }, 0),
            new(new PartitionRecord { TopicId = Id.TopicId, PartitionId = 0, Replicas = [1], LeaderEpoch = 0 }, 0),
        ];
        Folder.Write(new(1, 0, 1, records, 0, default, [], []));
    }

    public SimulatedObjectStore Bucket => _stores.Bucket;

    public BackupFolder Folder { get; }

    public static byte[] Committed(PartitionLog log)
    {
        LogRead read = log.Read(log.LogStartOffset, int.MaxValue, log.HighWatermark, atLeastOneBatch: true);
        byte[] bytes = new byte[read.Region.Count];
        read.Region.File.File.Read(bytes, read.Region.Position);
        read.Region.File.Release();
        return bytes;
    }

    public PartitionLog NewLog() => Open($"/logs/{_directories++}");

    public LogBackup Leader(int epoch, Action? beforeUpload = null) =>
        new(Folder.Of(Id), _stores.Open("s3"), new(epoch), () =>
        {
            beforeUpload?.Invoke();
            return true;
        });

    /// <summary>Commits a batch of two records.</summary>
    public void Append(PartitionLog log, int epoch = 0, int size = 10, int gap = 0)
    {
        RecordBatchBuilder batch = new(_services.Codecs, Array.MaxLength);
        batch.Reset(new() { BaseOffset = log.LogEndOffset + gap, PartitionLeaderEpoch = new(epoch) });
        batch.TryAppend(1, "a"u8, new byte[size], []);
        batch.TryAppend(1, "b"u8, OptionalBytes.Null, []);
        Assert.Equal(ErrorCode.None, log.AppendWithOffsets(batch.Build().Span, new(epoch), 1).Error);
        log.UpdateHighWatermark(log.LogEndOffset);
    }

    public RestorePlan Plan() => new(Folder, _stores.Open("s3"), "second", Repeat);

    public PartitionLog Restore(TieringConfig? tiering = null)
    {
        string path = $"/logs/{_directories++}";
        new NodeRestore(Plan(), _services, Repeat).Run(1, [path]);
        return Open(path, tiering);
    }

    public void AssertRestores(PartitionLog log)
    {
        PartitionLog restored = Restore();
        Assert.Equal((log.LogStartOffset, log.HighWatermark), (restored.LogStartOffset, restored.LogEndOffset));
        Assert.True(Committed(log).AsSpan().SequenceEqual(Committed(restored)));
    }

    private static void Repeat(int count, Action<int> action) => Enumerable.Range(0, count).ToList().ForEach(action);

    private PartitionLog Open(string path, TieringConfig? tiering = null)
    {
        LogConfig config = new() { Append = new() { IsCompacted = true }, Tiering = tiering };
        LogDirectories.Format(_services.Disk, path, "cluster", 1, Uuid.Random(_services.Entropy));
        return LogDirectories.Open(new([path], 1), _services).All[0]
            .Open(new("orders", 0), Id.TopicId, config, 1).Log!;
    }
}
