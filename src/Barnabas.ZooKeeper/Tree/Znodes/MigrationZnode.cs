using System.Globalization;
using System.Text;
using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>
/// <c>/migration</c>: the KRaft controller that writes to ZooKeeper, and the position in the metadata log up to which
/// it has written. The position is -1 until the tree has been copied.
/// </summary>
public sealed record MigrationZnode(int ControllerId, int ControllerEpoch, long MetadataOffset, int MetadataEpoch)
{
    public static MigrationZnode NotStarted { get; } = new(-1, -1, -1, -1);

    /// <summary>Only Barnabas writes this; it is also in the metadata log. Zero if absent.</summary>
    public Uuid Id { get; init; }

    /// <summary>
    /// The timestamp of the batch at <see cref="MetadataOffset"/>; a log from an older copy reaches the same offset and
    /// epoch with another. Only Barnabas writes this; -1 if absent.
    /// </summary>
    public long MetadataTimestampMs { get; init; } = -1;

    public bool IsCopied => MetadataOffset >= 0;

    /// <summary>A znode without data, which tools create to set its ACL, means that nothing has happened.</summary>
    public static Decoded<MigrationZnode> Decode(byte[]? data) => data is null or []
        ? new(NotStarted, null)
        : ZnodeJson.Decode(ZnodePaths.Migration, data, static json =>
        {
            ZnodeJson.Require(json.Int("version") == 0, "'version' is not 0");
            MigrationZnode znode = new(
                json.Int("kraft_controller_id"),
                json.Int("kraft_controller_epoch"),
                json.Long("kraft_metadata_offset"),
                json.Int("kraft_metadata_epoch"))
            {
                Id = json.Has("barnabas_id") && Uuid.TryParse(json.Text("barnabas_id"), out Uuid id) ? id : default,
                MetadataTimestampMs = json.Has("barnabas_timestamp") ? json.Long("barnabas_timestamp") : -1,
            };
            // A wrong position would freeze the latest controllers for good (I-89).
            ZnodeJson.Require(
                !json.Has("barnabas_checksum") || json.Long("barnabas_checksum") == znode.Checksum(),
                "its position does not match its checksum. Undo the edit, or, if the controllers have their latest "
                + "directories, delete the znode");
            return znode;
        });

    public byte[] Encode() => ZnodeJson.Encode(json =>
    {
        json.WriteNumber("version", 0);
        json.WriteNumber("kraft_metadata_offset", MetadataOffset);
        json.WriteNumber("kraft_controller_id", ControllerId);
        json.WriteNumber("kraft_metadata_epoch", MetadataEpoch);
        json.WriteNumber("kraft_controller_epoch", ControllerEpoch);
        if (!Id.IsZero)
        {
            json.WriteString("barnabas_id", Id.ToString());
        }

        if (MetadataTimestampMs >= 0)
        {
            json.WriteNumber("barnabas_timestamp", MetadataTimestampMs);
            json.WriteNumber("barnabas_checksum", Checksum());
        }
    });

    private uint Checksum() => Crc32C.Compute(Encoding.ASCII.GetBytes(string.Create(
        CultureInfo.InvariantCulture, $"{Id} {MetadataOffset} {MetadataEpoch} {MetadataTimestampMs}")));
}
