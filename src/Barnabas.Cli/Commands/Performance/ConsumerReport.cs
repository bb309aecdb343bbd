using System.Globalization;

namespace Barnabas.Cli;

/// <summary>Prints what <c>consumer-perf-test</c> measures, as comma-separated values or as JSON.</summary>
internal sealed class ConsumerReport(bool asJson, bool isDetailed, string dateFormat, TimeProvider time)
{
    private readonly DateTimeOffset _start = time.GetUtcNow();
    private DateTimeOffset _windowStart = time.GetUtcNow();
    private DateTimeOffset? _joinStart = time.GetUtcNow();
    private TimeSpan _joined;
    private TimeSpan _joinedInWindow;
    private long _records;
    private long _bytes;
    private long _recordsBefore;
    private long _bytesBefore;

    public long Records => _records;

    private string Format { get; } = ToDotNet(dateFormat);

    public static void PrintHeader(bool isDetailed) => Console.Out.WriteLine(
        (isDetailed ? "time, threadId" : "start.time, end.time")
        + ", data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, "
        + "fetch.MB.sec, fetch.nMsg.sec");

    public void RebalanceStarted() => _joinStart = time.GetUtcNow();

    public void RebalanceEnded()
    {
        if (_joinStart is { } start)
        {
            TimeSpan took = time.GetUtcNow() - start;
            _joined += took;
            _joinedInWindow += took;
            _joinStart = null;
        }
    }

    public void Add(int bytes)
    {
        _records++;
        _bytes += bytes;
    }

    /// <summary>Prints the interval if it is over.</summary>
    public void Tick(TimeSpan interval)
    {
        DateTimeOffset now = time.GetUtcNow();
        if (now - _windowStart < interval)
        {
            return;
        }

        if (isDetailed)
        {
            Print(_windowStart, now, _records - _recordsBefore, _bytes - _bytesBefore, _joinedInWindow);
        }

        (_recordsBefore, _bytesBefore, _windowStart, _joinedInWindow) = (_records, _bytes, now, TimeSpan.Zero);
    }

    public void PrintSummary()
    {
        if (!isDetailed)
        {
            Print(_start, time.GetUtcNow(), _records, _bytes, _joined);
        }
    }

    private void Print(DateTimeOffset start, DateTimeOffset end, long records, long bytes, TimeSpan joined)
    {
        const double Megabyte = 1024 * 1024;
        double seconds = Math.Max((end - start).TotalSeconds, 0.001);
        double fetching = Math.Max(seconds - joined.TotalSeconds, 0.001);
        double megabytes = bytes / Megabyte;
        if (asJson)
        {
            Console.Out.WriteLine(JsonText.Of(json =>
            {
                json.WriteStartObject();
                json.WriteString("start", start);
                json.WriteString("end", end);
                json.WriteNumber("megabytes", Math.Round(megabytes, 4));
                json.WriteNumber("megabytesPerSecond", Math.Round(megabytes / seconds, 4));
                json.WriteNumber("records", records);
                json.WriteNumber("recordsPerSecond", Math.Round(records / seconds, 4));
                json.WriteNumber("rebalanceMs", (long)joined.TotalMilliseconds);
                json.WriteNumber("fetchMs", (long)(fetching * 1000));
                json.WriteEndObject();
            }));
            return;
        }

        // As in Kafka's tool, a line for an interval has the totals next to the rates of the interval.
        (double shownMegabytes, long shownRecords) = isDetailed ? (_bytes / Megabyte, _records) : (megabytes, records);
        string times = isDetailed ? $"{Text(end)}, 0" : $"{Text(start)}, {Text(end)}";
        Console.Out.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{times}, {shownMegabytes:F4}, {megabytes / seconds:F4}, {shownRecords}, {records / seconds:F4}, "
            + $"{(long)joined.TotalMilliseconds}, {(long)(fetching * 1000)}, {megabytes / fetching:F4}, "
            + $"{records / fetching:F4}"));
    }

    private string Text(DateTimeOffset at) => at.ToLocalTime().ToString(Format, CultureInfo.InvariantCulture);

    /// <summary>The letters of SimpleDateFormat that differ in .NET.</summary>
    public static string ToDotNet(string format) => format
        .Replace('S', 'f')
        .Replace("a", "tt", StringComparison.Ordinal)
        .Replace("E", "ddd", StringComparison.Ordinal)
        .Replace("Z", "zzz", StringComparison.Ordinal);
}
