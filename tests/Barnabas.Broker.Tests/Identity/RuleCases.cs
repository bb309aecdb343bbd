using System.Text;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

/// <summary>Mapping rules, and names that they often match.</summary>
internal static class RuleCases
{
    private static readonly string[] Letters =
    [
        "a", "a", "a", "b", "b", "A", "k", "z", "-", " ", ",", "1", "_", "\n", "\r", "]", "&", "\u00E4", "\u00DF",
        "\u212A", "\u0130", "\u0131", "\u017F", "\u03A3", "\u00A0", "\u0085", "\u0663", "\U0001F600", "\U00010400",
    ];

    private static readonly string[] Escapes =
    [
        @"\s", @"\S", @"\w", @"\W", @"\d", @"\D", @"\h", @"\V", @"\p{Alpha}", @"\P{Lower}", @"\p{Punct}", @"\p{Zs}",
        @"\x61", @"\0141", @"\u0062", @"\x{1F600}", @"\Qa-\E", @"\Q\E", @"\-", @"\n", @"\cJ",
    ];

    public static IdentityCase Next(Random random)
    {
        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
        string Some(int max, Func<string> one) =>
            string.Concat(Enumerable.Range(0, random.Next(1, max + 1)).Select(_ => one()));
        string Atom(int depth) => random.Next(depth > 2 ? 8 : 12) switch
        {
            0 or 1 => Pick(Letters),
            2 or 3 => ".",
            4 => Pick(Escapes),
            5 or 6 => $"[{Pick("", "^")}{Some(4, () => Pick(Pick(Letters), Pick(Escapes), "-", "a-z"))}]",
            7 => Pick("^", "$", @"\Z", @"\z", "(?i)", "(?s)", "(?-i)", @"\1", "a", "b", "a", "."),
            _ => $"({Pick("", "", "", "", "?:", "?i:", "?s:", "?<n>", "?=", "?!", "?<=", "?>")}{Sequence(depth + 1)}"
                + $"{Pick("", "", "|" + Sequence(depth + 1))})",
        };
        string Sequence(int depth) =>
            Some(3 - Math.Min(depth, 1), () => Atom(depth) + Pick("", "", "", "", "*", "+", "?", "*?", "??", "{1,2}"));

        string rules = $"RULE:{Pick("", "(.*?)", "(.*)")}{Sequence(0)}{Pick("", "(.*)", ".*")}/"
            + $"{Some(2, () => Pick("<$0>", "<$1>", "<$1>", "<$2>", "$12", "x", @"\$"))}/{Pick("", "", "L", "U")}"
            + Pick("", " , DEFAULT");
        string name = Some(4, () => Pick(Letters));
        string? user = null;
        bool isRefused = false;
        try
        {
            user = new PrincipalMapper(rules).UserOf(name);
        }
        catch (FormatException)
        {
            isRefused = true;
        }

        return new IdentityCase(
            "rules",
            [Encoding.UTF8.GetBytes(rules), Encoding.UTF8.GetBytes(name)],
            [user],
            isRefused || name.Any(static item => char.IsSurrogate(item) || item == '\u03A3'),
            System.Text.Json.JsonSerializer.Serialize((string[])[rules, name]));
    }
}
