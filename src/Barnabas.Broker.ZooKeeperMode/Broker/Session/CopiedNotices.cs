using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Raises the sequence number of a folder above the notices that a tool has copied into it, because no broker follows
/// a lower one. Warns if that is not possible. On the metadata mailbox.
/// </summary>
internal sealed class CopiedNotices(ZooKeeperProblems problems)
{
    private const int GapMax = 100_000;
    private const int NumbersPerMulti = 500;

    /// <param name="counter">It has just taken a listing of the folder.</param>
    /// <param name="done">Gets the write that has failed, if any.</param>
    public void Skip(IZooKeeper tree, string folder, NoticeCounter counter, Action<ZooKeeperResult> done)
    {
        ZooKeeperResult success = new(ZooKeeperError.Ok, folder);
        if (!counter.IsBehind)
        {
            problems.Clear(folder);
        }

        if (counter.Gap > GapMax)
        {
            Warn(folder, $"it is more than {GapMax} behind");
            done(success);
            return;
        }

        // Each creation of a child uses up a number. Nobody sees a child that is deleted in the same multi.
        string path = ZnodePaths.Child(folder, "skipped");
        ZnodeOperation[] skip = [ZnodeOperation.Create(path, null), ZnodeOperation.Delete(path, ZnodeStat.AnyVersion)];
        IEnumerable<List<ZnodeOperation>> multis = Enumerable.Repeat(skip, (int)counter.Gap)
            .Chunk(NumbersPerMulti)
            .Select(static pairs => pairs.SelectMany(static pair => pair).ToList());
        MultiSequence.Run(tree, multis, failure =>
        {
            if (failure is not null)
            {
                Warn(folder, $"{failure}");
            }

            done(failure ?? success);
        });
    }

    private void Warn(string folder, string cause) => problems.Set(
        folder,
        $"This broker misses the changes that are announced in {folder}, except for revocations; Apache Kafka misses "
        + "those too. Notices were copied into that folder, and its sequence number cannot be raised above theirs: "
        + $"{cause}. Delete the children of the folder, and then restart all brokers");
}
