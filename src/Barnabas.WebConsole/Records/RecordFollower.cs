using System.Diagnostics;
using Barnabas.Client;

namespace Barnabas.WebConsole;

/// <summary>Sends the records that arrive in a topic, at a rate that a page can show. Used once.</summary>
internal sealed class RecordFollower(TopicReader reader, RecordMatcher matcher, RecordRenderer renderer)
{
    private const int RecordsPerTurnMax = 50;

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan TimeMax = TimeSpan.FromHours(1);

    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly RecordCollector _collector = new(matcher);
    private readonly Dictionary<int, long> _positions = [];
    private long _scanned;
    private long _matches;
    private long _jumped;

    private ScanProgress Progress => new(
        _scanned,
        null,
        matcher.Scanner.Bytes,
        _matches,
        _jumped + _collector.Skipped,
        (long)Stopwatch.GetElapsedTime(_began).TotalMilliseconds)
    {
        Warnings = matcher.Warnings,
    };

    public async Task RunAsync(EventStream events, CancellationToken cancellation)
    {
        while (Stopwatch.GetElapsedTime(_began) < TimeMax)
        {
            // A partition that can be read again goes on where it was.
            reader.ForgetWarnings();
            Dictionary<int, long> ends = await reader.OffsetsAsync(OffsetSpec.Latest);
            if (await ReadAsync(ends) is [_, ..] records)
            {
                await events.SendAsync("records", records);
            }

            await events.SendAsync("progress", Progress);
            await Task.Delay(Turn, cancellation);
            if (ends.Count < reader.Partitions.Count)
            {
                await reader.RefreshAsync();
            }
        }

        await events.SendAsync("done", Progress with { Outcome = SearchOutcome.TimedOut });
    }

    private async Task<List<RecordView>> ReadAsync(Dictionary<int, long> ends)
    {
        List<(int Partition, OffsetRange Range)> news = [];
        foreach ((int partition, long end) in ends)
        {
            // The first end is the start. A lower one means that the topic was recreated.
            _positions[partition] = Math.Min(end, _positions.GetValueOrDefault(partition, end));
            news.Add((partition, new OffsetRange(_positions[partition], end)));
        }

        // The quietest first: what they leave of their share goes to the busier ones.
        news = [.. news.Where(static item => item.Range.Length > 0).OrderBy(static item => item.Range.Length)];
        List<(long Timestamp, RecordView View)> records = [];
        for (int at = 0; at < news.Count; at++)
        {
            int share = (RecordsPerTurnMax - records.Count + news.Count - at - 1) / (news.Count - at);
            await ReadAsync(news[at].Partition, news[at].Range, share, records);
        }

        _matches += records.Count;
        return [.. records.OrderBy(static record => record.Timestamp).Select(static record => record.View)];
    }

    private async Task ReadAsync(int partition, OffsetRange range, int share, List<(long, RecordView)> records)
    {
        if (matcher.Filter.MatchesAll && range.Length > share)
        {
            _jumped += range.Length - share;
            range = Advance(partition, range, range.End - share);
        }

        while (range.Length > 0 && await _collector.StepAsync(partition, range, share) is { } next)
        {
            range = Advance(partition, range, next);
            share -= _collector.Found.Count;
            foreach (StoredRecord record in _collector.Found)
            {
                records.Add((record.Timestamp, await renderer.RenderAsync(record)));
            }
        }
    }

    private OffsetRange Advance(int partition, OffsetRange range, long next)
    {
        _scanned += next - range.Start;
        _positions[partition] = next;
        return range with { Start = next };
    }
}
