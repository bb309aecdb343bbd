using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>Creates the store that a configuration names.</summary>
public static class SegmentStores
{
    public const string DirectoryClass = "org.apache.kafka.server.log.remote.storage.LocalTieredStorage";
    public const string AivenClass = "io.aiven.kafka.tieredstorage.RemoteStorageManager";

    // Apache Kafka's default of 1 GiB is meant for a disk; this cache is in memory.
    private const long IndexCacheBytesMax = 64 << 20;

    /// <summary>Does no I/O. Throws <see cref="StoreException"/> if the settings are invalid.</summary>
    public static ISegmentStore Open(StoreSettings settings, NodeSeams seams, Func<StoreSettings, IObjectStore>? s3) =>
        new IndexCache(
            settings.ClassName switch
            {
                DirectoryClass or "directory" => OpenDirectory(settings, seams),
                AivenClass or "s3" => OpenBucket(settings, seams, s3),
                _ => throw new StoreException(
                    StoreError.Refused,
                    $"remote.log.storage.manager.class.name={settings.ClassName} is not supported. "
                    + $"Use directory ({DirectoryClass}) or s3 ({AivenClass})."),
            },
            Math.Min(settings.IndexCacheBytes, IndexCacheBytesMax));

    // Records are not cached: the kernel does that, and reads ahead.
    private static DirectoryLayout OpenDirectory(StoreSettings settings, NodeSeams seams)
    {
        settings.AllowOnly("delete.on.close", "false");
        settings.AllowOnly("delete.enable", "true");
        if (settings.Keys.Except(["dir", "delete.on.close", "delete.enable"]).FirstOrDefault() is { } unknown)
        {
            throw StoreSettings.Invalid(unknown, "is not supported by the directory store");
        }

        string folder = settings.Required("dir");
        string root = Path.Join(Path.IsPathRooted(folder) ? folder : Path.GetFullPath(folder), "kafka-tiered-storage");
        return new DirectoryLayout(new DirectoryStore(seams.Disk, seams.Entropy, root, settings.LogDirectory));
    }

    private static ChunkCache OpenBucket(StoreSettings settings, NodeSeams seams, Func<StoreSettings, IObjectStore>? s3)
    {
        AivenOptions options = AivenOptions.Read(settings);
        IObjectStore objects = s3?.Invoke(settings) ?? throw new StoreException(
            StoreError.Refused, "An embedded cluster has no S3 client. Use the directory store.");
        return new ChunkCache(new AivenLayout(objects, options.KeyPrefix, options.ChunkBytes), options.Cache, seams);
    }
}
