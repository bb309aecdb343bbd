namespace Barnabas.Coordination;

/// <summary>
/// The last report of each member of a group. These are hints for the assignor and for operators, so a report for
/// which there is no room is dropped.
/// </summary>
internal sealed class TaskOffsetReports
{
    private const long BytesMax = 16 * 1024 * 1024;

    private readonly Dictionary<string, TaskOffsetReport> _byMember = new(StringComparer.Ordinal);
    private long _bytes;

    public int Count => _byMember.Count;

    /// <summary>Null if the member has sent none.</summary>
    public TaskOffsetReport? Of(string memberId) => _byMember.GetValueOrDefault(memberId);

    /// <summary>Null means unchanged.</summary>
    public void Update(string memberId, TaskOffset[]? offsets, TaskOffset[]? ends)
    {
        if (offsets is null && ends is null)
        {
            return;
        }

        var report = new TaskOffsetReport(offsets ?? Of(memberId)?.Offsets ?? [], ends ?? Of(memberId)?.Ends ?? []);
        Remove(memberId);
        if (_bytes + report.Bytes <= BytesMax)
        {
            _byMember.Add(memberId, report);
            _bytes += report.Bytes;
        }
    }

    public void Remove(string memberId) =>
        _bytes -= _byMember.Remove(memberId, out TaskOffsetReport? report) ? report.Bytes : 0;

    public void RemoveAllBut(Func<string, bool> isKept) =>
        _byMember.Keys.Where(id => !isKept(id)).ToList().ForEach(Remove);
}
