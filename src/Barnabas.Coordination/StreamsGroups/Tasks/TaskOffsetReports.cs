namespace Barnabas.Coordination;

/// <summary>
/// How far the state of each member of a group has come, as it has last reported. These are hints for the assignor and
/// for operators, so a report for which there is no room is dropped.
/// </summary>
internal sealed class TaskOffsetReports
{
    private const long BytesMax = 16 * 1024 * 1024;
    private const int BytesOfOffset = 48;

    private readonly Dictionary<string, Report> _byMember = new(StringComparer.Ordinal);
    private long _bytes;

    public int Count => _byMember.Count;

    public Report Of(string memberId) => _byMember.GetValueOrDefault(memberId) ?? Report.None;

    /// <summary>Null means unchanged.</summary>
    public void Update(string memberId, TaskOffset[]? offsets, TaskOffset[]? ends)
    {
        if (offsets is null && ends is null)
        {
            return;
        }

        var report = new Report(offsets ?? Of(memberId).Offsets, ends ?? Of(memberId).Ends);
        Remove(memberId);
        if (_bytes + report.Bytes <= BytesMax)
        {
            _byMember.Add(memberId, report);
            _bytes += report.Bytes;
        }
    }

    public void Remove(string memberId) => _bytes -= _byMember.Remove(memberId, out Report? report) ? report.Bytes : 0;

    public void RemoveAllBut(Func<string, bool> isKept) =>
        _byMember.Keys.Where(id => !isKept(id)).ToList().ForEach(Remove);

    /// <param name="Ends">The end offsets of the changelogs.</param>
    internal sealed record Report(TaskOffset[] Offsets, TaskOffset[] Ends)
    {
        public static Report None { get; } = new([], []);

        public long Bytes { get; } =
            Offsets.Concat(Ends).Sum(static offset => BytesOfOffset + (2L * offset.Id.Subtopology.Length));
    }
}
