namespace Barnabas.Configuration;

/// <summary>The initial position of a share group: latest, earliest, or by a duration before now (KIP-1106).</summary>
internal sealed class OffsetResetRule : ConfigRule
{
    public override string? Check(ConfigKey key, object? value) =>
        value is "latest" or "earliest"
        || (value is string text && OffsetResetDuration.MillisecondsOf(text) is not null)
            ? null
            : Invalid(key, value, $"Must be one of {this}");

    public override string ToString() => "[latest, earliest, by_duration:PnDTnHnMn.nS]";
}
