using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The files of a partition. If a compaction was interrupted while it replaced segments, its output takes their place,
/// as after the next start: some of them may be deleted already.
/// </summary>
internal sealed class InspectedFiles
{
    private readonly HashSet<Offset> _swaps = [];

    private InspectedFiles(string directory, PartitionFiles all)
    {
        Directory = directory;
        All = all;
        Segments = [.. all.Segments];
    }

    public string Directory { get; }

    public PartitionFiles All { get; }

    /// <summary>The base offsets of the segments, ascending.</summary>
    public List<Offset> Segments { get; }

    public bool HasSwaps => _swaps.Count + All.SwapIndexes.Count > 0;

    public static InspectedFiles Read(IDisk disk, string directory)
    {
        var files = new InspectedFiles(directory, PartitionFiles.From(disk.List(directory)));
        Offset? unfinished = InterruptedSwap.LowestCleaned(files.All.Leftovers);
        foreach (Offset swap in files.All.Swaps)
        {
            if (unfinished is null || swap < unfinished)
            {
                files.Put(swap, InterruptedSwap.EndOf(disk, directory, swap));
            }
        }

        files.Segments.Sort();
        return files;
    }

    /// <summary>The name of a segment's file, which may not exist.</summary>
    public string NameOf(Offset segment, string kind) => SegmentFileNames.Of(segment, kind) + SuffixOf(segment, kind);

    public string PathOf(Offset segment, string kind) => $"{Directory}/{NameOf(segment, kind)}";

    public string SuffixOf(Offset segment, string kind) =>
        _swaps.Contains(segment) || All.SwapIndexes.Contains((segment, kind)) ? SegmentFileNames.Swap : "";

    private void Put(Offset swap, Offset end)
    {
        Segments.RemoveAll(segment => segment == swap || (segment > swap && segment < end));
        Segments.Add(swap);
        _swaps.Add(swap);
    }
}
