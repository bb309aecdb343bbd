using System.ComponentModel;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Barnabas.Kernel;

/// <summary>
/// A regular expression of Java, translated to one of .NET that matches the same. It is parsed completely and
/// regenerated, so nothing reaches .NET that it could read differently. What has no exact translation is refused.
/// Immutable.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class JavaPattern
{
    private const int DepthMax = 100;
    private const string EndOfLastLine = @"(?=(?:\r\n|(?<!\r)\n|[\r\u0085\u2028\u2029])?\z)";

    private readonly JavaPatternScanner _scanner;
    private readonly Dictionary<string, int> _names = [];
    private readonly HashSet<int> _closedGroups = [];
    private readonly HashSet<int> _repeatedGroups = [];
    private readonly HashSet<int> _inexactGroups = [];
    private readonly HashSet<int> _referencedGroups = [];
    private readonly Piece _whole;
    private bool _dotMatchesAll;

    /// <exception cref="FormatException">The pattern is invalid, or has no exact translation.</exception>
    public JavaPattern(string pattern)
    {
        _scanner = new JavaPatternScanner(pattern);
        _whole = ReadAlternatives(depth: 0);
        if (!_scanner.Rest.IsEmpty)
        {
            throw _scanner.Refuse("'(' is missing");
        }

        if (_referencedGroups.Overlaps(_inexactGroups))
        {
            throw _scanner.Refuse("it refers back to a group within a lookaround or a repetition");
        }
    }

    /// <summary>Named groups have numbers as in Java, and no names in the translation.</summary>
    public int GroupCount { get; private set; }

    /// <summary>For searching in a text.</summary>
    public string Anywhere => _whole.Text;

    /// <summary>For matching a whole text.</summary>
    public string Whole => $@"\A(?:{_whole.TextAtEnd})\z";

    /// <summary>An expression that matches whole texts in linear time.</summary>
    /// <exception cref="FormatException">The pattern is invalid, or needs backtracking.</exception>
    public static Regex Linear(string pattern)
    {
        JavaPattern parsed = new(pattern);
        try
        {
            return new Regex(parsed.Whole, RegexOptions.NonBacktracking);
        }
        catch (NotSupportedException)
        {
            throw parsed._scanner.Refuse("it cannot be matched in linear time");
        }
    }

    /// <summary>The number of a named group; null if there is none.</summary>
    public int? GroupOf(string name) => _names.TryGetValue(name, out int group) ? group : null;

    /// <summary>
    /// False if Java may leave another text in the group than .NET: it does not undo captures in lookarounds, atomic
    /// groups and some repetitions when it backtracks.
    /// </summary>
    public bool IsExact(int group) => !_inexactGroups.Contains(group);

    private Piece ReadAlternatives(int depth)
    {
        List<Piece> alternatives = [ReadSequence(depth)];
        while (_scanner.Take("|"))
        {
            alternatives.Add(ReadSequence(depth));
        }

        return alternatives is [var only] ? only : new Piece(
            string.Join('|', alternatives.Select(static piece => piece.Text)),
            alternatives.Exists(static piece => piece.MayBeEmpty))
        {
            TextAtEnd = string.Join('|', alternatives.Select(static piece => piece.TextAtEnd)),
            HasChoice = true,
            IsPlain = alternatives.TrueForAll(static piece => piece.IsPlain),
        };
    }

    private Piece ReadSequence(int depth)
    {
        List<Piece> pieces = [];
        while (_scanner.Rest is not ([] or ['|' or ')', ..]))
        {
            int firstGroup = GroupCount + 1;
            bool isCapture = _scanner.Rest is ['(', not '?', ..] or ['(', '?', '<', not ('=' or '!'), ..];
            pieces.Add(ReadQuantifier(ReadAtom(depth), firstGroup, isCapture));
        }

        StringBuilder head = new StringBuilder().AppendJoin("", pieces.SkipLast(1).Select(static piece => piece.Text));
        return new Piece($"{head}{pieces.LastOrDefault()?.Text}", pieces.TrueForAll(static piece => piece.MayBeEmpty))
        {
            TextAtEnd = $"{head}{pieces.LastOrDefault()?.TextAtEnd}",
            HasChoice = pieces.Exists(static piece => piece.HasChoice),
            IsPlain = pieces.TrueForAll(static piece => piece.IsPlain),
        };
    }

    private Piece ReadAtom(int depth)
    {
        if (_scanner.Take("("))
        {
            return depth < DepthMax ? ReadGroup(depth + 1) : throw _scanner.Refuse("its groups are nested too deeply");
        }

        return _scanner.Rest switch
        {
            ['*' or '+' or '?' or '{', ..] => throw _scanner.Refuse("a quantifier is possessive or repeats nothing"),
            ['\\', (>= '1' and <= '9') or 'k', ..] => ReadBackReference(),
            _ when _scanner.Take("^") || _scanner.Take(@"\A") => Assertion(@"\A"),
            _ when _scanner.Take(@"\z") => Assertion(@"\z"),
            _ when _scanner.Take("$") || _scanner.Take(@"\Z") => Assertion(EndOfLastLine) with { TextAtEnd = @"\z" },
            _ when _scanner.Take(".") =>
                Character(CodePointSet.Of(_dotMatchesAll ? "" : "\n\n\r\r\u0085\u0085\u2028\u2029").Complement()),
            _ => Character(_scanner.ReadSet()),
        };

        static Piece Character(CodePointSet set) =>
            new(set.ToPattern(), MayBeEmpty: false) { IsPlain = !set.HasSupplementary };
    }

    private static Piece Assertion(string text) => new(text, MayBeEmpty: true) { IsAssertion = true };

    private Piece ReadGroup(int depth)
    {
        (bool ignoresCase, bool dotMatchesAll) = (_scanner.IgnoresCase, _dotMatchesAll);
        int firstGroup = GroupCount + 1;
        string? kind = Array.Find(["?=", "?!", "?<=", "?<!", "?>"], _scanner.Take);
        if (kind is null && _scanner.Take("?<") && !_names.TryAdd(ReadName(), firstGroup))
        {
            throw _scanner.Refuse("two groups have the same name");
        }

        if (kind is null && !_names.ContainsValue(firstGroup) && _scanner.Take("?"))
        {
            ReadFlags();
            if (_scanner.Take(")"))
            {
                // The flags apply up to the end of the enclosing group.
                return Assertion("") with { IsPlain = true };
            }

            _scanner.Expect(":");
            kind = "?:";
        }

        GroupCount += kind is null ? 1 : 0;
        Piece body = ReadAlternatives(depth);
        _scanner.Expect(")");
        (_scanner.IgnoresCase, _dotMatchesAll) = (ignoresCase, dotMatchesAll);
        if (kind is null or "?:")
        {
            _closedGroups.UnionWith(kind is null ? [firstGroup] : []);
            return body with { Text = $"({kind}{body.Text})", TextAtEnd = $"({kind}{body.TextAtEnd})" };
        }

        _inexactGroups.UnionWith(GroupsFrom(firstGroup));
        return kind == "?>" ? new Piece($"(?>{body.Text})", body.MayBeEmpty)
            : kind[1] != '<' || body.IsPlain ? Assertion($"({kind}{body.Text})")
            : throw _scanner.Refuse("a lookbehind may contain only characters, simple classes and alternatives");
    }

    private string ReadName()
    {
        string name = _scanner.TakeWhile(char.IsAsciiLetterOrDigit);
        return name.Length > 0 && char.IsAsciiLetter(name[0]) && _scanner.Take(">")
            ? name
            : throw _scanner.Refuse("the name of a group is invalid");
    }

    private void ReadFlags()
    {
        Set(_scanner.TakeWhile(char.IsAsciiLetter), isOn: true);
        Set(_scanner.Take("-") ? _scanner.TakeWhile(char.IsAsciiLetter) : "", isOn: false);

        void Set(string flags, bool isOn)
        {
            foreach (char flag in flags)
            {
                _ = flag switch
                {
                    'i' => _scanner.IgnoresCase = isOn,
                    's' => _dotMatchesAll = isOn,
                    _ => throw _scanner.Refuse("only the flags i and s are supported"),
                };
            }
        }
    }

    private Piece ReadBackReference()
    {
        int group = 0;
        if (_scanner.Take(@"\k<"))
        {
            group = GroupOf(ReadName()) ?? 0;
        }
        else
        {
            // The first digit, and as many more as name a group.
            _scanner.Expect(@"\");
            while (_scanner.TakeWhile(character => char.IsAsciiDigit(character)
                && (group == 0 || (group * 10) + (character - '0') <= GroupCount), 1) is [var digit])
            {
                group = (group * 10) + (digit - '0');
            }
        }

        _referencedGroups.Add(group);
        return _closedGroups.Contains(group) && !_scanner.IgnoresCase
            ? new Piece(string.Create(CultureInfo.InvariantCulture, $@"\k<{group}>"), MayBeEmpty: true)
            : throw _scanner.Refuse("a back reference needs a group before it, and cannot ignore case");
    }

    private Piece ReadQuantifier(Piece atom, int firstGroup, bool isCapture)
    {
        bool isOptional = _scanner.Take("?");
        (int min, int? max) = isOptional ? (0, 1)
            : _scanner.Take("*") ? (0, null)
            : _scanner.Take("+") ? (1, null)
            : _scanner.Take("{") ? ReadBounds()
            : (-1, null);
        if (min < 0)
        {
            return atom;
        }

        if (atom.IsAssertion || (atom.MayBeEmpty && !isOptional))
        {
            throw _scanner.Refuse("it repeats something that can be empty");
        }

        if (!isOptional)
        {
            IEnumerable<int> inner = GroupsFrom(isCapture ? firstGroup + 1 : firstGroup);
            _inexactGroups.UnionWith(inner.Where(group => !atom.HasChoice || _repeatedGroups.Contains(group)));
            _repeatedGroups.UnionWith(GroupsFrom(firstGroup));
        }

        string lazy = _scanner.Take("?") ? "?" : "";
        return new Piece(
            string.Create(CultureInfo.InvariantCulture, $"{atom.Text}{{{min},{max}}}{lazy}"),
            atom.MayBeEmpty || min == 0)
        {
            HasChoice = atom.HasChoice || min != max,
        };
    }

    private (int Min, int? Max) ReadBounds()
    {
        int? min = ReadCount();
        int? max = _scanner.Take(",") ? ReadCount() : min;
        return min is not null && !(max < min) && _scanner.Take("}")
            ? (min.Value, max)
            : throw _scanner.Refuse("a repetition in braces is invalid");

        int? ReadCount() => _scanner.TakeWhile(char.IsAsciiDigit, countMax: 6) is { Length: > 0 } digits
            ? int.Parse(digits, CultureInfo.InvariantCulture)
            : null;
    }

    private IEnumerable<int> GroupsFrom(int first) => Enumerable.Range(first, GroupCount - first + 1);

    /// <summary>The translation of a part of the pattern.</summary>
    private sealed record Piece(string Text, bool MayBeEmpty)
    {
        /// <summary>For where only the end of the text may follow; there <c>$</c> needs no lookahead.</summary>
        public string TextAtEnd { get; init; } = Text;

        /// <summary>It has alternatives, or a repetition without a fixed count.</summary>
        public bool HasChoice { get; init; }

        /// <summary>It has only single UTF-16 units, and alternatives of them.</summary>
        public bool IsPlain { get; init; }

        public bool IsAssertion { get; init; }
    }
}
