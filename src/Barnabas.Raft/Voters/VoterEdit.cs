using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>Judges an edit of the static voters, which other nodes may not have.</summary>
public static class VoterEdit
{
    /// <summary>
    /// The voters that were taken out, if they could help to form a majority of the former voters that has no member in
    /// common with a majority of the new ones; otherwise none.
    /// </summary>
    public static IReadOnlyList<BrokerId> Rivals(IReadOnlyList<BrokerId> former, VoterSet edited)
    {
        BrokerId[] removed = [.. former.Where(id => edited.Find(id) is null)];
        int common = former.Count - removed.Length;
        int neededByFormer = Math.Max(0, (former.Count / 2) + 1 - removed.Length);
        int neededByEdited = Math.Max(0, edited.Majority - (edited.Count - common));
        return neededByFormer + neededByEdited <= common ? removed : [];
    }
}
