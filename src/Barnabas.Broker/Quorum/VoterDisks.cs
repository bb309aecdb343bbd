using System.Runtime.CompilerServices;
using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// The voters whose metadata disk is full. Each reports that in its fetches, because tools cannot reach a node that is
/// only a controller, and it seems to keep up while its records fit into the last page. The free bytes show neither
/// quotas nor inodes, so while a tool asks, the leader also has each voter test a write. On the quorum's mailbox.
/// </summary>
internal sealed class VoterDisks(BrokerId self, NodeSeams seams, LogDirectory directory, FullDiskWatch fullDisk)
{
    private const long FreeBytesMin = 1_000_000;

    private static readonly TimeSpan TestsFor = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TestIntervalMin = TimeSpan.FromMilliseconds(100);

    private readonly HashSet<BrokerId> _full = [];
    private volatile StrongBox<MonotonicTime>? _describedAt;
    private MonotonicTime? _testedAt;
    private bool _hasFailedTest;

    /// <summary>A tool has just described the quorum. From any thread.</summary>
    public bool WantsTests => _describedAt is { } described && seams.Time.Monotonic - described.Value < TestsFor;

    public bool IsFull(BrokerId voter)
    {
        if (voter != self)
        {
            return _full.Contains(voter);
        }

        if (_hasFailedTest)
        {
            Test();
        }

        return _hasFailedTest || fullDisk.RetryAt is not null || IsLow();
    }

    public void OnFetch(BrokerId voter, bool isFull) => _ = isFull ? _full.Add(voter) : _full.Remove(voter);

    public void OnDescribe()
    {
        _describedAt = new(seams.Time.Monotonic);
        Test();
    }

    public void Test()
    {
        if (_testedAt is not { } tested || seams.Time.Monotonic - tested >= TestIntervalMin)
        {
            _testedAt = seams.Time.Monotonic;
            _hasFailedTest = directory.Probe.TestWrite() is not null;
        }
    }

    private bool IsLow()
    {
        try
        {
            // Some file systems report no size.
            return seams.Disk.FreeBytes(directory.Path) < FreeBytesMin && seams.Disk.TotalBytes(directory.Path) > 0;
        }
        catch (DiskException)
        {
            return false;
        }
    }
}
