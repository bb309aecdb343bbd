using System.Text;

using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Raft;
using Barnabas.Storage;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Stores the position of <see cref="SeenMigration"/>, and passes it between the modes. In KRaft mode the
/// <see cref="AppliedRecordFiles"/> have it, and this file only tells of which migration. Blocks.
/// </summary>
/// <remarks>The first line is the content of <c>/migration</c>. A second one may be a mark.</remarks>
internal sealed class SeenMigrationFile(LogDirectories directories, IDisk disk) : IMetadataSubscriber
{
    public const string Name = ".barnabas-seen-migration";

    /// <summary>The broker has started in KRaft mode since.</summary>
    private const string KRaftMark = "kraft";

    /// <summary>It has started from a restored tree since, and no controller has accepted it.</summary>
    private const string RestoredMark = "restored";

    private readonly MirroredFile _file = new MirroredFile(directories, Name).ResetAfterKafka();
    private readonly AppliedRecordFiles _applied = new(disk, directories.All);

    /// <summary>Null unless the data identify a migration and a record of its log.</summary>
    public static MigrationZnode? Parse(byte[]? data) =>
        MigrationZnode.Decode(data).Value is { IsCopied: true, Id.IsZero: false, MetadataTimestampMs: >= 0 } seen
            ? seen
            : null;

    public static AppliedRecord RecordOf(MigrationZnode position) =>
        new(new LogPosition(position.MetadataEpoch, position.MetadataOffset + 1), position.MetadataTimestampMs);

    /// <summary>For ZooKeeper mode. Null if there is none, or if the operator has discarded the metadata.</summary>
    public MigrationZnode? Read()
    {
        List<string> lines = _file.Read();
        if (!lines.Contains(KRaftMark))
        {
            return Latest(lines);
        }

        return Latest(lines) is { } seen && _applied.Read() is { Offset: >= 0 } applied
            ? seen with
            {
                MetadataOffset = applied.Offset,
                MetadataEpoch = applied.End.Epoch,
                MetadataTimestampMs = applied.TimestampMs,
            }
            : null;
    }

    public void Write(MigrationZnode? seen) => _file.Write(LinesOf(seen));

    /// <summary>Does not block. True once the position is stored; until then it has to be called again.</summary>
    public bool WriteInBackground(MigrationZnode? seen, IScheduler scheduler)
    {
        _file.Set(LinesOf(seen));
        return _file.SaveInBackground(scheduler);
    }

    public void MarkRestored(MigrationZnode seen) => _file.Write([TextOf(seen), RestoredMark]);

    /// <summary>Before a start in KRaft mode, which then follows only a leader that has the record.</summary>
    /// <returns>Why the broker must not start; null if it may.</returns>
    public string? HandOver()
    {
        List<string> lines = _file.Read();
        if (Latest(lines) is not { } seen || !MetadataLineage.PartitionsIn(directories.All).Any())
        {
            return null;
        }

        if (lines.Contains(RestoredMark))
        {
            return "This broker has found ZooKeeper restored from a backup, and no controller has accepted it since. "
                + "Start it in ZooKeeper mode first, where its log says what it waits for. If you know that the "
                + $"controllers have their latest metadata, remove {Name} from each log directory instead";
        }

        if (!lines.Contains(KRaftMark) && _applied.TrySet(AppliedRecord.Later(_applied.Read(), RecordOf(seen))))
        {
            _file.Write([TextOf(seen), KRaftMark]);
        }

        return null;
    }

    /// <summary>In KRaft mode. Records of an outdated log must not be held against the right one later.</summary>
    public void Apply(MetadataImage image, MetadataDelta delta)
    {
        if (image.Migration.IsOutdated && !delta.Before.Migration.IsOutdated)
        {
            Write(null);
        }
    }

    private static string[] LinesOf(MigrationZnode? seen) => seen is null ? [] : [TextOf(seen)];

    private static string TextOf(MigrationZnode seen) => Encoding.UTF8.GetString(seen.Encode());

    private static MigrationZnode? Latest(List<string> lines) => lines
        .Select(static line => Parse(Encoding.UTF8.GetBytes(line)))
        .MaxBy(static seen => (seen?.MetadataTimestampMs, seen?.MetadataOffset));
}
