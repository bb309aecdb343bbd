namespace Barnabas.Client;

/// <summary>The former name of <see cref="AutoOffsetReset"/>.</summary>
[Obsolete("Use AutoOffsetReset.")]
public enum OffsetReset
{
    /// <inheritdoc cref="AutoOffsetReset.Latest"/>
    Latest = AutoOffsetReset.Latest,

    /// <inheritdoc cref="AutoOffsetReset.Earliest"/>
    Earliest = AutoOffsetReset.Earliest,

    /// <inheritdoc cref="AutoOffsetReset.None"/>
    None = AutoOffsetReset.None,
}
