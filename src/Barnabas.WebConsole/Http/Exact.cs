using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Barnabas.WebConsole;

/// <summary>Numbers that may need all 64 bits are sent as strings, because JavaScript keeps only 53.</summary>
internal static class Exact
{
    [return: NotNullIfNotNull(nameof(number))]
    public static string? Of(long? number) => number?.ToString(CultureInfo.InvariantCulture);
}
