using System.Globalization;
using System.Text;

using Barnabas.Kernel;
using Barnabas.Raft;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Records in each log directory the last change of the metadata that this node has applied, before it acts on it. So
/// the node notices a metadata log, its own or a leader's, that is older than its partitions. Apache Kafka ignores the
/// files. Blocks.
/// </summary>
/// <remarks>
/// Text of a fixed length: <c>1 endOffset epoch timestamp checksum</c>. It is overwritten in place without a sync: an
/// older record is committed too, and an unreadable file only proves nothing. With several directories the first write
/// is synced, so that after a power failure each still shows that there is a metadata log, even if that was left out.
/// </remarks>
internal sealed class AppliedRecordFiles(IDisk disk, IReadOnlyList<LogDirectory> directories)
{
    public const string Name = "barnabas-applied-metadata";

    private static readonly int Length = Format(default).Length;

    /// <summary>The latest record in any of the files.</summary>
    public AppliedRecord Read() =>
        directories.Select(TryRead).OfType<AppliedRecord>().Aggregate(default(AppliedRecord), AppliedRecord.Later);

    /// <summary>States that partitions exist before any metadata is applied, as after a restore.</summary>
    public static void WriteBlank(IDisk disk, string directory)
    {
        using IDiskFile file = disk.Open($"{directory}/{Name}", FileOpening.CreateOrTruncate);
        file.Write(Format(default), 0);
        file.Sync();
    }

    /// <summary>True from <see cref="WriteBlank"/> until the first change is applied.</summary>
    public bool IsBlank(LogDirectory directory) => TryRead(directory) == default(AppliedRecord);

    /// <summary>Before the metadata log is loaded. False unless all directories have the record durably.</summary>
    public bool TrySet(AppliedRecord record) =>
        directories.Count(directory => directory.TryWriteFile(Name, Format(record))) == directories.Count;

    /// <summary>From one thread for each directory.</summary>
    public void Write(LogDirectory directory, AppliedRecord record, bool isFirst)
    {
        byte[] text = Format(record);
        if (directories.Count > 1 && isFirst)
        {
            directory.WriteFile(Name, text);
            return;
        }

        try
        {
            using IDiskFile file = disk.Open($"{directory.Path}/{Name}", FileOpening.CreateOrKeep);
            file.Write(text, 0);
        }
        catch (DiskException)
        {
            // The file keeps an older record. A full or failing disk is reported by those who need it.
        }
    }

    private static byte[] Format(AppliedRecord record)
    {
        string text = string.Create(
            CultureInfo.InvariantCulture,
            $"1 {record.End.EndOffset,20} {record.End.Epoch,11} {record.TimestampMs,20}");
        return Encoding.ASCII.GetBytes($"{text} {Crc32C.Compute(Encoding.ASCII.GetBytes(text)):x8}\n");
    }

    private AppliedRecord? TryRead(LogDirectory directory)
    {
        string path = $"{directory.Path}/{Name}";
        byte[] content = new byte[Length];
        try
        {
            if (!disk.FileExists(path))
            {
                return null;
            }

            using IDiskFile file = disk.Open(path, FileOpening.Read);
            file.Read(content, 0);
        }
        catch (DiskException failure) when (!failure.IsTransient)
        {
            return null;
        }

        if (Encoding.ASCII.GetString(content).Split(' ', StringSplitOptions.RemoveEmptyEntries)
                is [_, string first, string second, string third, _]
            && long.TryParse(first, CultureInfo.InvariantCulture, out long end)
            && int.TryParse(second, CultureInfo.InvariantCulture, out int epoch)
            && long.TryParse(third, CultureInfo.InvariantCulture, out long timestampMs))
        {
            AppliedRecord record = new(new LogPosition(epoch, end), timestampMs);
            return content.AsSpan().SequenceEqual(Format(record)) ? record : null;
        }

        return null;
    }
}
