using Barnabas.Kernel;
using Barnabas.Raft;

namespace Barnabas.Broker;

/// <summary>Downloads a snapshot of the leader in parts. On the quorum's mailbox.</summary>
internal sealed class SnapshotDownload(IDisk disk, string directory)
{
    private (SnapshotId Snapshot, int Epoch)? _current;
    private IDiskFile? _file;

    /// <summary>The position of the next part.</summary>
    public long Position { get; private set; }

    private string PartialPath => $"{directory}/{_current!.Value.Snapshot.FileName}.part";

    /// <summary>
    /// Starts again for another snapshot, and also for the same one of another leader, whose records may have a
    /// different order.
    /// </summary>
    public void Begin(SnapshotId snapshot, int epoch)
    {
        if (_current != (snapshot, epoch))
        {
            GiveUp();
            _current = (snapshot, epoch);
        }
    }

    /// <summary>
    /// Writes the part at <see cref="Position"/>; true if the snapshot is complete. Throws a transient
    /// <see cref="DiskException"/> if the disk is full.
    /// </summary>
    /// <param name="size">The size of the whole snapshot.</param>
    public bool Add(ReadOnlySpan<byte> part, long size)
    {
        _file ??= disk.Open(PartialPath, FileOpening.CreateOrTruncate);
        _file.Write(part, Position);
        Position += part.Length;
        return Position >= size;
    }

    /// <summary>
    /// Validates the snapshot and renames it to its final name, durably. After any exception the download starts again;
    /// <see cref="SnapshotDamagedException"/> if the snapshot is damaged.
    /// </summary>
    /// <param name="beforeRename">Called when the content was read. It throws to refuse the snapshot.</param>
    public void Finish(IRecordSink content, Action beforeRename)
    {
        try
        {
            _file!.Sync();
            SnapshotReader.Read(disk, PartialPath, content);
            beforeRename();
            disk.Rename(PartialPath, $"{directory}/{_current!.Value.Snapshot.FileName}");
            disk.SyncDirectory(directory);
        }
        finally
        {
            GiveUp();
        }
    }

    /// <summary>Forgets the download, and deletes its file if that still has its temporary name.</summary>
    private void GiveUp()
    {
        if (_file is not null)
        {
            _file.Dispose();
            _file = null;
            disk.DeleteFile(PartialPath);
        }

        (_current, Position) = (null, 0);
    }
}
