using System.Text;
using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Storage;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// The acts that destroy data on a node that is down. Each compares all disks before and after, and tells the topics
/// which batches have lost their last copy by it.
/// </summary>
internal sealed class Damage(Machines machines, Volumes volumes, IReadOnlyList<WrittenTopic> topics)
{
    private readonly HashSet<SimulatedBroker> _withoutSyncedData = [];

    /// <summary>The new disks are empty and not formatted.</summary>
    public void ReplaceDisks(SimulatedBroker node, params IReadOnlyList<string> paths) => Destroy(
        OperatorActs.NewDisk,
        $"node {node.Id} gets new disks for {string.Join(',', paths)}",
        () => paths.ToList().ForEach(path => node.Node.Disk.Restore(path, SimulatedSnapshot.Empty)),
        isNoticeable: true);

    /// <summary>Hides what a broker in ZooKeeper mode has written to the mount point.</summary>
    public void MountOver(SimulatedBroker node, string path) => Destroy(
        OperatorActs.None,
        $"the mount point {path} of node {node.Id} is hidden",
        () => volumes.Mount(node, path),
        isNoticeable: true,
        hidden: (node, node.Node.Disk.TakeSnapshot(path) ?? SimulatedSnapshot.Empty));

    public void RemoveFolder(SimulatedBroker node, string volume, string folder)
    {
        // The lines of checkpoints begin with topic and partition.
        byte[] entry = Encoding.UTF8.GetBytes($"\n{folder[..folder.LastIndexOf('-')]} 0 ");
        bool leavesTrace = volumes.Read(node, volume).Files.Any(file =>
            file.Name.EndsWith("-checkpoint", StringComparison.Ordinal) && file.Content.Span.IndexOf(entry) >= 0);
        Destroy(
            OperatorActs.FolderRemoved,
            $"{volume}/{folder} of node {node.Id} is removed{(leavesTrace ? "" : ", and no checkpoint names it")}",
            () => node.Node.Disk.Restore($"{volume}/{folder}", null),
            isNoticeable: leavesTrace);
    }

    /// <param name="file">One file of the metadata log's folder; null for the whole folder.</param>
    public void RemoveMetadata(SimulatedBroker node, string? file = null)
    {
        string path = $"{Volumes.MetadataPathOf(node)}/{StoredLog.MetadataFolder}{(file is null ? "" : $"/{file}")}";
        machines.Tell($"{path} of node {node.Id} is removed", OperatorActs.MetadataRemoved);
        node.Node.Disk.Restore(path, null);
    }

    /// <param name="number">Which of the node's snapshots.</param>
    public void RollBack(SimulatedBroker node, int number, params IReadOnlyList<string> paths) => Destroy(
        OperatorActs.Snapshot,
        $"{string.Join(',', paths)} of node {node.Id} is restored from its snapshot {number}",
        () => paths.ToList().ForEach(path => node.Node.Disk.Restore(path, volumes.SnapshotsOf(node)[number][path])));

    public void LoseUnsyncedPages(SimulatedBroker node, string path) => Destroy(
        OperatorActs.NewestPagesLost,
        $"{path} of node {node.Id} loses unsynced pages",
        () => node.Node.Disk.Detach(path));

    /// <summary>The last segment of each topic loses whole batches, synced or not; no checksum shows that.</summary>
    public void LoseNewestBatches(SimulatedBroker node, string path, int batches)
    {
        _withoutSyncedData.Add(node);
        Destroy(
            OperatorActs.NewestPagesLost,
            $"{path} of node {node.Id} loses the newest {batches} batches of each topic",
            () => ChangeLastSegments(node, path, (file, starts) =>
                file.SetLength(starts[^Math.Min(batches, starts.Count)])));
    }

    /// <summary>True if a node has lost synced batches, and says that it keeps a log offline for that reason.</summary>
    public bool ReportsDamage(SimulatedBroker node) => _withoutSyncedData.Contains(node)
        && node.Events.Exists(static line => line.Contains(" offline: /", StringComparison.Ordinal));

    /// <summary><c>fsck --set-aside</c>. What is set aside counts as destroyed.</summary>
    public void SetDamagedLogsAside(SimulatedBroker node, IEntropy entropy) => Destroy(
        OperatorActs.None,
        $"fsck sets the damaged logs of node {node.Id} aside",
        () =>
        {
            foreach (string path in node.Directories)
            {
                LogDirectoryInspection fsck = new(node.Node.Disk, path) { MayChange = true };
                foreach (PartitionReport report in fsck.Run().Where(static report =>
                    report.MayBeSetAside && report.Findings.Any(static found => found.Kind == FindingKind.Damage)))
                {
                    fsck.SetAside(report, entropy);
                }
            }
        },
        isNoticeable: true);

    /// <summary>The node may still be running.</summary>
    public void LosePower(SimulatedBroker node) => Destroy(
        OperatorActs.PowerLoss,
        $"node {node.Id} loses power",
        node.Node.IsRunning ? () => node.Stop(SimulatedEnd.PowerLoss) : node.Node.Disk.LosePower);

    /// <summary>As if the killed process had been in the middle of appending to each log. Destroys nothing.</summary>
    public void LeaveHalfBatches(SimulatedBroker node)
    {
        machines.Tell($"node {node.Id} has left half a batch in each topic");
        foreach (string path in volumes.PathsOf(node))
        {
            ChangeLastSegments(node, path, static (file, starts) =>
            {
                byte[] half = new byte[(file.Length - starts[^1]) / 2];
                file.Read(half, starts[^1]);
                file.Write(half, file.Length);
            });
        }
    }

    /// <param name="change">Gets a segment that has batches, and their positions.</param>
    private void ChangeLastSegments(SimulatedBroker node, string path, Action<IDiskFile, List<int>> change)
    {
        SimulatedSnapshot volume = volumes.Read(node, path);
        foreach (WrittenTopic topic in topics)
        {
            if (volume.Directories.GetValueOrDefault(topic.Folder) is not { } folder)
            {
                continue;
            }

            (string name, ReadOnlyMemory<byte> content) = StoredLog.Segments(folder).LastOrDefault();
            List<int> starts = [];
            RecordBatchIterator batches = new(content.Span);
            while (batches.MoveNext())
            {
                starts.Add(batches.Position);
            }

            if (starts.Count > 0)
            {
                using IDiskFile file =
                    node.Node.Disk.Open($"{path}/{topic.Folder}/{name}", FileOpening.CreateOrKeep);
                change(file, starts);
            }
        }
    }

    /// <param name="isNoticeable">A node can know that folders are gone, if they are.</param>
    /// <param name="hidden">A directory that is destroyed, and is none of the volumes.</param>
    private void Destroy(
        OperatorActs act,
        string step,
        Action destroy,
        bool isNoticeable = false,
        (SimulatedBroker, SimulatedSnapshot)? hidden = null)
    {
        List<(SimulatedBroker, SimulatedSnapshot)> before = volumes.ReadAll();
        before.AddRange(hidden is { } directory ? [directory] : []);
        destroy();
        List<(SimulatedBroker, SimulatedSnapshot)> after = volumes.ReadAll();
        machines.Tell(step, act);
        foreach (WrittenTopic topic in topics)
        {
            List<SimulatedSnapshot> had = Folders(before, topic);
            List<SimulatedSnapshot> left = Folders(after, topic);
            HashSet<StoredBatch> kept = [.. left.SelectMany(StoredLog.Read)];
            StoredBatch[] gone = [.. had.SelectMany(StoredLog.Read).Except(kept)];
            if (topic.OnDestroyed(gone) is > 0 and var count)
            {
                machines.Tell($"    {count} acknowledged records of {topic.Name} are on no disk any more");
            }

            topic.MayStayOffline |= kept.Count == 0 && (gone.Length > 0 || left.Count < had.Count);
            if (isNoticeable && left.Count == 0 && gone.Length > 0)
            {
                topic.OnLastFolderDestroyed();
            }
            else if (act == OperatorActs.Snapshot && left.Count > 0)
            {
                topic.OnFolderRestored();
            }
        }
    }

    private static List<SimulatedSnapshot> Folders(
        List<(SimulatedBroker Node, SimulatedSnapshot Disk)> disks, WrittenTopic topic) =>
        [.. disks.Where(disk => topic.IsOn(disk.Node))
            .Select(disk => disk.Disk.Directories.GetValueOrDefault(topic.Folder))
            .OfType<SimulatedSnapshot>()];
}
