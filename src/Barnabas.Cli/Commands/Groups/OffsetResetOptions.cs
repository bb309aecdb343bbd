using System.CommandLine;
using System.Globalization;
using System.Xml;

namespace Barnabas.Cli;

/// <summary>The options that say which offsets of a group are changed, and to what.</summary>
internal sealed class OffsetResetOptions(string topicOption = "--topic", string allOption = "--all-topics")
{
    /// <summary>With a zone or without. Kafka's tool takes .5 for 5 ms, so three digits are needed, or none.</summary>
    private static readonly string[] TimeFormats =
    [
        "yyyy-MM-dd'T'HH:mm:ss.fffK", "yyyy-MM-dd'T'HH:mm:ss.fffzz",
        "yyyy-MM-dd'T'HH:mm:ssK", "yyyy-MM-dd'T'HH:mm:sszz",
    ];

    private readonly Option<string[]> _topics = SharedOptions.Value<string[]>(
        topicOption, "topic:0,1", "A topic, optionally with some of its partitions; may be repeated");
    private readonly Option<bool> _allTopics =
        SharedOptions.Flag(allOption, "All topics for which the group has offsets");
    private readonly Option<bool> _toEarliest = SharedOptions.Flag("--to-earliest", "To the first record there is");
    private readonly Option<bool> _toLatest = SharedOptions.Flag("--to-latest", "To the end");
    private readonly Option<bool> _toCurrent =
        SharedOptions.Flag("--to-current", "To the committed offset, or to the end where there is none");
    private readonly Option<long?> _toOffset = SharedOptions.Value<long?>("--to-offset", "offset", "To this offset");
    private readonly Option<long?> _shiftBy = SharedOptions.Value<long?>(
        "--shift-by", "count", "By so many records from the committed offset, backwards if negative");
    private readonly Option<string?> _toTime = SharedOptions.Value<string?>(
        "--to-datetime", "time", "To the first record from this time on: YYYY-MM-DDThh:mm:ss.sss, in UTC");
    private readonly Option<string?> _byDuration = SharedOptions.Value<string?>(
        "--by-duration", "PnDTnHnMnS", "To the first record that is not older than this");
    private readonly Option<FileInfo?> _fromFile = SharedOptions.File(
        "--from-file", "To the offsets in a CSV file: topic,partition,offset or group,topic,partition,offset");
    private readonly Option<bool> _execute = SharedOptions.Flag("--execute", "Change the offsets");
    private readonly Option<bool> _dryRun =
        SharedOptions.Flag("--dry-run", "Only show the offsets, which is the default");
    private readonly Option<bool> _export =
        SharedOptions.Flag("--export", "Print lines for --from-file, with their group unless there is one --group");

    /// <summary>The options that name topics.</summary>
    public IEnumerable<Option> Scope => [_topics, _allTopics];

    /// <summary>The options that say where the offsets go.</summary>
    public IEnumerable<Option> Targets =>
        [_toEarliest, _toLatest, _toCurrent, _toOffset, _shiftBy, _toTime, _byDuration, _fromFile];

    public Option<bool> DryRun => _dryRun;

    /// <summary>The options that only a reset has.</summary>
    public IEnumerable<Option> Changes => [.. Targets, _execute, _dryRun, _export];

    public void AddTo(Command command)
    {
        foreach (Option option in (Option[])[.. Scope, .. Changes])
        {
            command.Options.Add(option);
        }
    }

    public bool IsExecuted(ParseResult parsed)
    {
        bool isExecuted = parsed.GetValue(_execute);
        return isExecuted && parsed.GetValue(_dryRun)
            ? throw new CommandFailure("Option [reset-offsets] only accepts one of [execute] and [dry-run]")
            : isExecuted;
    }

    public bool IsExport(ParseResult parsed) => parsed.GetValue(_export);

    /// <summary>The topics with their partitions, null for all of them; empty with <c>--all-topics</c>.</summary>
    public IReadOnlyDictionary<string, HashSet<int>?> Topics(ParseResult parsed)
    {
        Dictionary<string, HashSet<int>?> topics = new(StringComparer.Ordinal);
        foreach (string text in parsed.GetValue(_topics) ?? [])
        {
            int colon = text.LastIndexOf(':');
            string topic = colon < 0 ? text : text[..colon];
            HashSet<int>? partitions = colon < 0
                ? null
                : [.. text[(colon + 1)..].Split(',').Select(number => (int)Number(number, text))];
            if (partitions is not null && topics.TryGetValue(topic, out HashSet<int>? others))
            {
                // All partitions remain all partitions.
                others?.UnionWith(partitions);
            }
            else
            {
                topics[topic] = partitions;
            }
        }

        return parsed.GetValue(_fromFile) is not null || parsed.GetValue(_allTopics) != (topics.Count > 0)
            ? topics
            : throw new CommandFailure($"One of the reset scopes should be defined: {allOption}, {topicOption}.");
    }

    /// <summary>Where the offsets go.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="time">The clock.</param>
    /// <param name="onlyGroup">The group if there is exactly one <c>--group</c>; null otherwise.</param>
    /// <param name="messages">For warnings about the file.</param>
    public OffsetResetTarget Target(ParseResult parsed, TimeProvider time, string? onlyGroup, Messages messages)
    {
        if (Targets.Count(parsed.IsGiven) != 1)
        {
            throw new CommandFailure("Option '[reset-offsets]' requires exactly one of "
                + string.Join(", ", Targets.Select(static option => option.Name)));
        }

        return new OffsetResetTarget
        {
            Kind = parsed.GetValue(_toEarliest) ? OffsetResetKind.Earliest
                : parsed.GetValue(_toCurrent) ? OffsetResetKind.Current
                : parsed.GetValue(_shiftBy) is not null ? OffsetResetKind.Shift
                : parsed.GetValue(_toOffset) is not null ? OffsetResetKind.Offset
                : parsed.GetValue(_toLatest) ? OffsetResetKind.Latest
                : parsed.GetValue(_fromFile) is not null ? OffsetResetKind.File
                : OffsetResetKind.Time,
            Number = parsed.GetValue(_shiftBy) ?? parsed.GetValue(_toOffset) ?? 0,
            Time = TimeOf(parsed, time),
            File = parsed.GetValue(_fromFile) is { } file ? OffsetFile.Read(file, onlyGroup, messages) : null,
        };
    }

    private DateTimeOffset TimeOf(ParseResult parsed, TimeProvider time)
    {
        if (parsed.GetValue(_toTime) is { } text)
        {
            return DateTimeOffset.TryParseExact(
                text,
                TimeFormats,
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal,
                out DateTimeOffset parsedTime)
                ? parsedTime
                : throw new CommandFailure($"--to-datetime: '{text}' is not of the form YYYY-MM-DDThh:mm:ss.sss");
        }

        return parsed.GetValue(_byDuration) is { } duration ? Before(time.GetUtcNow(), duration) : default;
    }

    /// <summary>Refuses months and years, as Kafka's tool does: PT5M is five minutes, P5M five months.</summary>
    private static DateTimeOffset Before(DateTimeOffset now, string duration)
    {
        string upper = duration.ToUpperInvariant();
        try
        {
            return upper.Split('T')[0].AsSpan().ContainsAny('Y', 'M')
                ? throw new FormatException()
                : now - XmlConvert.ToTimeSpan(upper);
        }
        catch (Exception error) when (error is FormatException or OverflowException or ArgumentOutOfRangeException)
        {
            throw new CommandFailure($"--by-duration: '{duration}' is not of the form PnDTnHnMnS");
        }
    }

    private static long Number(string text, string context) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            ? number
            : throw new CommandFailure($"'{text}' in '{context}' is not a number");
}
