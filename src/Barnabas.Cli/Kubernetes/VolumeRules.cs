namespace Barnabas.Cli;

/// <summary>Decides which cluster a volume belongs to, so that no second cluster is ever formed. Pure.</summary>
internal static class VolumeRules
{
    /// <summary>The id of the existing cluster; null if there is no sign of one.</summary>
    /// <param name="stored">The id on this node's volume; null if it is empty.</param>
    /// <exception cref="CommandFailure">The volumes contradict each other, or the values.</exception>
    public static string? ClusterId(ReleaseState release, string? stored, string layout)
    {
        if (release.Claims.FirstOrDefault(claim => (claim.Layout ?? layout) != layout) is { } other)
        {
            throw new CommandFailure($"The claim {other.Name} belongs to a cluster with {other.Layout} controllers. "
                + "Undo the change of controllers.dedicated.");
        }

        string[] ids = [.. release.Claims.Select(static claim => claim.ClusterId).Append(stored).OfType<string>()];
        return ids.Distinct().Count() <= 1 ? ids.FirstOrDefault() : throw new CommandFailure(
            "The volumes belong to different clusters. Attach the right ones, or delete the wrong claims.",
            [
                $"this volume: {stored ?? "empty"}",
                .. release.Claims.Select(static claim => $"{claim.Name}: {claim.ClusterId ?? "no cluster id"}"),
            ]);
    }

    /// <summary>
    /// Why a node with an empty volume must wait while there is no sign of a cluster; null if it may form one. A volume
    /// that nobody has looked at may have been restored from a backup.
    /// </summary>
    public static string? ReasonToWait(ReleaseState release, NodePool own, int ordinal) =>
        ReasonToAwaitVolumes(release)
        ?? (IsFirstController(own, ordinal) ? null : "Waiting for the first controller to form the cluster");

    public static bool IsFirstController(NodePool pool, int ordinal) => pool.IsController && ordinal == 0;

    /// <summary>Null if every volume was found empty. Some may have been restored since.</summary>
    public static string? ReasonToAwaitVolumes(ReleaseState release) =>
        PodsWhere(release, static state => state is not (ClaimState.Empty or ClaimState.Restored)) is [_, ..] unseen
            ? $"A new cluster is formed when all nodes have found their volumes empty. Missing: {unseen}"
            : null;

    /// <summary>True once a node has started. From then on an empty volume is filled by the cluster.</summary>
    public static bool HasStarted(ReleaseState release) => release.Claims.Any(
        static claim => claim.State is ClaimState.Joined or ClaimState.Member or ClaimState.Removed);

    /// <summary>Why a restored node must not start yet; null if it may.</summary>
    public static string? ReasonToAwaitRestores(ReleaseState release) =>
        !HasStarted(release) && PodsWhere(release, static state => state != ClaimState.Restored) is [_, ..] others
            ? $"The cluster starts when all nodes are restored. Missing: {others}"
            : null;

    private static string PodsWhere(ReleaseState release, Func<ClaimState?, bool> matches) => string.Join(
        ", ",
        release.Pools.SelectMany(pool => Enumerable.Range(0, pool.Wanted)
            .Where(item => matches(pool.Claims.GetValueOrDefault(item)?.State)).Select(pool.PodName)));
}
