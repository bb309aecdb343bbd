using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Cli;

/// <summary>Reads a snapshot of the metadata, or a segment of their log from its beginning on.</summary>
internal static class MetadataFile
{
    public static MetadataImage Read(FileInfo path)
    {
        bool snapshot = path.Extension == ".checkpoint";
        using LogFileReader file = new(path.FullName);
        MetadataReplay replay = new(MetadataImage.Empty);
        RecordScratch scratch = new();
        long position = 0;
        while (position < file.Length)
        {
            if (!file.TryRead(position, out ReadOnlySpan<byte> bytes))
            {
                // The last batch of a log that is in use may be incomplete; an incomplete snapshot is damaged.
                if (position == 0 || snapshot)
                {
                    throw new CommandFailure($"{path}: there is no batch of records at byte {position}");
                }

                break;
            }

            RecordBatch batch = new(bytes);
            if (!batch.IsCrcValid())
            {
                throw new CommandFailure($"{path}: the batch at byte {position} does not fit its checksum");
            }

            try
            {
                Replay(batch, scratch, replay, path);
            }
            catch (MetadataFaultException e)
            {
                throw new CommandFailure($"{path}: {e.Message}");
            }

            position += batch.Size;
        }

        replay.Publish();
        return snapshot ? AsNamed(replay.Image, path) : replay.Image;
    }

    /// <summary>Offsets in a snapshot only number its records; its file name contains the offset in the log.</summary>
    private static MetadataImage AsNamed(MetadataImage image, FileInfo path)
    {
        string[] name = Path.GetFileNameWithoutExtension(path.Name).Split('-');
        return name.Length == 2 && long.TryParse(name[0], out long end) && int.TryParse(name[1], out int epoch)
            ? new MetadataDelta(image).Apply(end - 1, epoch, image.TimestampMs)
            : image;
    }

    private static void Replay(RecordBatch batch, RecordScratch scratch, MetadataReplay replay, FileInfo path)
    {
        int epoch = batch.PartitionLeaderEpoch.Value;
        RecordReader records = scratch.Read(batch, SystemCodecs.Create(), DecompressionLimit.Default);
        while (records.MoveNext())
        {
            Record record = records.Current;
            long offset = record.Offset.Value;
            if (batch.IsControl)
            {
                replay.Skip(offset, epoch, batch.MaxTimestamp);
                continue;
            }

            RecordDecoding result = MetadataRecordCodec.TryRead(record.Value.Span, out MessageAndVersion decoded);
            if (result != RecordDecoding.Ok)
            {
                throw new CommandFailure($"{path}: the record at offset {offset} cannot be read: {result}");
            }

            if (decoded.Message is BeginTransactionRecord)
            {
                // The state before an unfinished transaction is shown.
                replay.Publish();
            }

            replay.Replay(decoded.Message, offset, epoch, batch.MaxTimestamp);
        }

        if (records.Fault != RecordFault.None)
        {
            throw new CommandFailure($"{path}: a batch cannot be read: {records.Fault}");
        }
    }
}
