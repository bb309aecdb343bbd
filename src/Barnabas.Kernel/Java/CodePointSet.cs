using System.ComponentModel;
using System.Globalization;

namespace Barnabas.Kernel;

/// <summary>The members of a character class. Java matches code points, where .NET matches UTF-16 units.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CodePointSet
{
    public const int Last = 0x10FFFF;

    private const int FirstSurrogate = 0xD800;
    private const int FirstLowSurrogate = 0xDC00;
    private const int LastSurrogate = 0xDFFF;
    private const int FirstSupplementary = 0x10000;

    /// <summary>Sorted, and neither overlapping nor adjacent.</summary>
    private readonly List<(int From, int To)> _ranges = [];

    public CodePointSet(IEnumerable<(int From, int To)> ranges)
    {
        foreach ((int from, int to) in ranges.OrderBy(static range => range.From))
        {
            if (_ranges.Count > 0 && from <= _ranges[^1].To + 1)
            {
                _ranges[^1] = (_ranges[^1].From, Math.Max(to, _ranges[^1].To));
            }
            else
            {
                _ranges.Add((from, to));
            }
        }
    }

    public IReadOnlyList<(int From, int To)> Ranges => _ranges;

    public bool HasSupplementary => _ranges.Count > 0 && _ranges[^1].To >= FirstSupplementary;

    /// <param name="bounds">The first and the last character of each range.</param>
    public static CodePointSet Of(string bounds) =>
        new(bounds.Chunk(2).Select(static pair => ((int)pair[0], (int)pair[1])));

    /// <summary>The set of <c>\p{name}</c>; null if it is not supported.</summary>
    public static CodePointSet? Named(string name) => name switch
    {
        "Lower" => Of("az"),
        "Upper" => Of("AZ"),
        "Alpha" => Of("azAZ"),
        "Digit" => Of("09"),
        "Alnum" => Of("azAZ09"),
        "XDigit" => Of("09afAF"),
        "Space" => Of("\t\r  "),
        "Blank" => Of("\t\t  "),
        "Punct" => Of("!/:@[`{~"),
        "Graph" => Of("!~"),
        "Print" => Of(" ~"),
        "Cntrl" => Of("\0\u001F\u007F\u007F"),
        "ASCII" => Of("\0\u007F"),
        _ => OfCategory(name),
    };

    public CodePointSet Complement() => new(_ranges.Select(static range => range.To + 1).Prepend(0)
        .Zip(_ranges.Select(static range => range.From - 1).Append(Last))
        .Where(static gap => gap.First <= gap.Second));

    /// <summary>Without the flag <c>u</c>, Java ignores the case of ASCII letters only.</summary>
    public CodePointSet WithBothCases() => new(_ranges
        .Concat(Within('a', 'z').Select(static range => (range.From - ('a' - 'A'), range.To - ('a' - 'A'))))
        .Concat(Within('A', 'Z').Select(static range => (range.From + ('a' - 'A'), range.To + ('a' - 'A')))));

    /// <summary>An expression of .NET that matches one member, and to which a quantifier can be appended.</summary>
    public string ToPattern()
    {
        (int, int)[] basic = [.. Within(0, FirstSurrogate - 1), .. Within(LastSurrogate + 1, FirstSupplementary - 1)];
        if (!HasSupplementary)
        {
            return ClassOf(basic);
        }

        // The low surrogates for each high one; then the high ones that have the same low ones.
        IEnumerable<string> pairs = Within(FirstSupplementary, Last).SelectMany(Surrogates)
            .GroupBy(static pair => pair.High, static pair => pair.Lows)
            .GroupBy(ClassOf, static high => (high.Key, high.Key))
            .Select(static highs => ClassOf(new CodePointSet(highs).Ranges) + highs.Key);
        return $"(?:{string.Join('|', basic.Length == 0 ? pairs : pairs.Prepend(ClassOf(basic)))})";
    }

    private static IEnumerable<(int High, (int, int) Lows)> Surrogates((int From, int To) range)
    {
        for (int from = range.From; from <= range.To; from = (from | 0x3FF) + 1)
        {
            yield return (
                FirstSurrogate + ((from - FirstSupplementary) >> 10),
                (FirstLowSurrogate + (from & 0x3FF), FirstLowSurrogate + (Math.Min(range.To, from | 0x3FF) & 0x3FF)));
        }
    }

    private static string ClassOf(IEnumerable<(int From, int To)> ranges)
    {
        string members = string.Concat(ranges.Select(static range =>
            string.Create(CultureInfo.InvariantCulture, $@"\u{range.From:X4}-\u{range.To:X4}")));
        return members.Length == 0 ? @"[^\u0000-\uFFFF]" : $"[{members}]";
    }

    private static CodePointSet? OfCategory(string name)
    {
        // In the order of UnicodeCategory.
        const string Names = "LuLlLtLmLoMnMcMeNdNlNoZsZlZpCcCfCsCoPcPdPsPePiPfPoSmScSkSoCn";
        bool[] isWanted =
            [.. Names.Chunk(2).Select(item => name.Length > 0 && item.AsSpan().StartsWith(name.AsSpan()))];
        if (!isWanted.Contains(true))
        {
            return null;
        }

        List<(int, int)> ranges = [];
        for (int point = 0, from = 0; point <= Last + 1; point++)
        {
            if (point > Last || !isWanted[(int)CharUnicodeInfo.GetUnicodeCategory(point)])
            {
                if (from < point)
                {
                    ranges.Add((from, point - 1));
                }

                from = point + 1;
            }
        }

        return new CodePointSet(ranges);
    }

    private IEnumerable<(int From, int To)> Within(int from, int to) => _ranges
        .Where(range => range.From <= to && range.To >= from)
        .Select(range => (Math.Max(from, range.From), Math.Min(to, range.To)));
}
