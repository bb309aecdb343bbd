using System.Buffers.Binary;
using System.Text;
using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>The objects of one backup. Calls block, and throw <see cref="StoreException"/>.</summary>
public sealed class BackupFolder(IObjectStore store, StoreSettings settings, string name)
{
    private readonly string _root = $"{settings.Text("key.prefix")}backups/{name}/";

    public string Location => $"{store.Location}/{_root}";

    private string OwnerKey => _root + "owner";

    /// <summary>Null if no cluster has used this name.</summary>
    public string? ReadOwner()
    {
        try
        {
            return Encoding.UTF8.GetString(store.ReadAll(OwnerKey));
        }
        catch (StoreException failure) when (failure.Error == StoreError.NotFound)
        {
            return null;
        }
    }

    /// <summary>Throws if another cluster has used this name.</summary>
    public void Claim(string cluster)
    {
        string? owner = ReadOwner();
        if (owner is null)
        {
            store.PutIfAbsent(OwnerKey, new(Encoding.UTF8.GetBytes(cluster)));
            owner = ReadOwner();
        }

        if (owner != cluster)
        {
            throw new StoreException(
                StoreError.Refused,
                $"{Location} belongs to another cluster, or to this one before it was formatted again. "
                + "Restore it, or choose another barnabas.backup.name.");
        }
    }

    public void Write(SavedBroker broker) =>
        store.PutVerified(KeyOf(broker.Id), new(BackupFormat.Encode(broker.Write)));

    /// <summary>The last metadata offset that a broker has saved, or -1. Its checksum is not read.</summary>
    public long ReadMetadataOffset(int broker)
    {
        try
        {
            Span<byte> bytes = stackalloc byte[sizeof(long)];
            store.ReadExactly(KeyOf(broker), SavedBroker.MetadataOffsetAt, bytes);
            return BinaryPrimitives.ReadInt64LittleEndian(bytes);
        }
        catch (StoreException failure) when (failure.Error is StoreError.NotFound or StoreError.Damaged)
        {
            return -1;
        }
    }

    /// <param name="sample">Anything that its key has encrypted; empty if it has none.</param>
    public void WriteKeySample(int broker, byte[] sample) =>
        store.PutVerified(SampleKeyOf(broker), new(BackupFormat.Encode(writer => writer.WriteBlob(sample))));

    /// <summary>Null if it is missing or damaged: its broker writes it again in each round.</summary>
    public byte[]? ReadKeySample(int broker)
    {
        try
        {
            string key = SampleKeyOf(broker);
            return BackupFormat.Decode(store.ReadAll(key), $"{store.Location}/{key}", BackupFormat.ReadBlob);
        }
        catch (StoreException failure) when (failure.Error is StoreError.NotFound or StoreError.Damaged)
        {
            return null;
        }
    }

    public IEnumerable<SavedBroker> ReadBrokers()
    {
        string[] keys = [.. store.List($"{_root}brokers/").Order(StringComparer.Ordinal)];
        return keys.Select(key => ReadBroker(key, isOnly: keys.Length == 1));
    }

    public string LocationOf(SavedBroker broker) => $"{store.Location}/{KeyOf(broker.Id)}";

    public LogFolder Of(TopicIdPartition id) => new(store, $"{_root}logs/{id.TopicId}/{id.Partition}/");

    /// <summary>A damaged copy is never skipped unasked: it may be the only one with a revocation.</summary>
    private SavedBroker ReadBroker(string key, bool isOnly)
    {
        try
        {
            return BackupFormat.Decode(store.ReadAll(key), $"{store.Location}/{key}", SavedBroker.Read);
        }
        catch (StoreException failure) when (failure.Error == StoreError.Damaged)
        {
            string remedy = isOnly
                ? "It is the only copy of the metadata. Put back an earlier version of it"
                : "To use the metadata that the other brokers have saved, move it away";
            throw new StoreException(
                failure.Error,
                $"{failure.Message} {remedy}, and begin again on all nodes. Then repeat the changes of users, ACLs "
                + "and topics since the time that the plan prints for the metadata.",
                failure);
        }
    }

    private string KeyOf(int broker) => $"{_root}brokers/{broker}";

    private string SampleKeyOf(int broker) => $"{_root}key-samples/{broker}";
}
