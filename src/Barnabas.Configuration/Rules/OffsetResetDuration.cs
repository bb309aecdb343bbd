using System.Globalization;

namespace Barnabas.Configuration;

/// <summary>
/// Reads <c>by_duration:</c> and an ISO 8601 duration of days, hours, minutes and seconds, each at most once and in
/// this order (KIP-1106).
/// </summary>
public static class OffsetResetDuration
{
    private const string Prefix = "by_duration:";

    /// <summary>Null if the text is anything else. Saturates.</summary>
    public static long? MillisecondsOf(string text)
    {
        if (!text.StartsWith(Prefix, StringComparison.Ordinal) || text.AsSpan(Prefix.Length) is not ['P' or 'p', ..])
        {
            return null;
        }

        ReadOnlySpan<char> rest = text.AsSpan(Prefix.Length + 1);
        double seconds = 0;
        bool any = TakePart(ref rest, 'D', TimeSpan.SecondsPerDay, ref seconds);
        if (rest is ['T' or 't', ..])
        {
            rest = rest[1..];
            any = TakePart(ref rest, 'H', TimeSpan.SecondsPerHour, ref seconds);
            any |= TakePart(ref rest, 'M', TimeSpan.SecondsPerMinute, ref seconds);
            any |= TakePart(ref rest, 'S', 1, ref seconds);
        }

        return any && rest.IsEmpty ? (long)Math.Round(seconds * 1000) : null;
    }

    private static bool TakePart(ref ReadOnlySpan<char> rest, char unit, long secondsEach, ref double seconds)
    {
        int length = 0;
        while (length < rest.Length
            && (char.IsAsciiDigit(rest[length]) || (unit == 'S' && length > 0 && rest[length] == '.')))
        {
            length++;
        }

        if (length == rest.Length
            || char.ToUpperInvariant(rest[length]) != unit
            || !double.TryParse(
                rest[..length], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double number))
        {
            return false;
        }

        seconds += number * secondsEach;
        rest = rest[(length + 1)..];
        return true;
    }
}
