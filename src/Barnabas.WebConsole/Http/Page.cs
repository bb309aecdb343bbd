namespace Barnabas.WebConsole;

/// <summary>A part of a list.</summary>
/// <param name="Total">The length of the whole list after filtering.</param>
/// <param name="Warnings">Why the list may be incomplete.</param>
internal sealed record Page<T>(IReadOnlyList<T> Items, int Total, int Offset, IReadOnlyList<string> Warnings)
{
    public Page<TOther> Select<TOther>(Func<T, TOther> convert) =>
        new([.. Items.Select(convert)], Total, Offset, Warnings);
}
