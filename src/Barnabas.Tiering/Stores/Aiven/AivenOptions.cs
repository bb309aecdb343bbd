namespace Barnabas.Tiering;

/// <summary>The keys of Aiven's plugin. Those that start with <c>storage.</c> belong to the object store.</summary>
internal sealed record AivenOptions(string KeyPrefix, int ChunkBytes, ChunkCacheOptions Cache)
{
    private static readonly string[] AlwaysOff =
        ["compression.enabled", "compression.heuristic.enabled", "encryption.enabled", "key.prefix.mask"];

    private static readonly string[] Known =
        [.. AlwaysOff, "chunk.size", "key.prefix", "segment.format", "custom.metadata.fields.include"];

    private static readonly string[] KnownPrefixes =
        ["storage.", "metrics.", "fetch.chunk.cache.", "fetch.indexes.cache.", "fetch.manifest.cache."];

    public static AivenOptions Read(StoreSettings settings)
    {
        Array.ForEach(AlwaysOff, key => settings.AllowOnly(key, "false"));
        settings.AllowOnly("segment.format", "kafka");
        settings.AllowOnly("storage.backend.class", "io.aiven.kafka.tieredstorage.storage.s3.S3Storage");

        // The plugin never reads this field. The other two would promise that key.prefix can be changed.
        settings.AllowOnly("custom.metadata.fields.include", "REMOTE_SIZE");
        foreach (string key in settings.Keys.Except(Known))
        {
            if (!KnownPrefixes.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal)))
            {
                throw StoreSettings.Invalid(key, "is not supported by the S3 store");
            }
        }

        ChunkCacheOptions usual = new();
        long size = settings.Number("fetch.chunk.cache.size", usual.Bytes, -1);
        bool isForMemory = size >= 0 && settings.Text("fetch.chunk.cache.path") is null;
        return new AivenOptions(
            settings.Text("key.prefix") ?? "",
            (int)settings.Number("chunk.size", usual.ChunkBytes, 1, int.MaxValue / 2),
            usual with
            {
                Bytes = isForMemory ? size : usual.Bytes,
                ReadAheadBytes = (int)settings.Number(
                    "fetch.chunk.cache.prefetch.max.size", usual.ReadAheadBytes, 0, int.MaxValue),
            });
    }
}
