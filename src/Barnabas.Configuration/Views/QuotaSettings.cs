namespace Barnabas.Configuration;

/// <summary>How the quotas of clients are measured.</summary>
public sealed record QuotaSettings
{
    /// <summary>A client that was idle for this window may use the whole window's quota in one burst.</summary>
    public required TimeSpan Window { get; init; }

    /// <summary>The same for partitions that the controller creates and deletes.</summary>
    public required TimeSpan ControllerWindow { get; init; }

    public static QuotaSettings From(ConfigValues values) => new()
    {
        Window = WindowOf(QuotaKeys.QuotaWindowNum.In(values), QuotaKeys.QuotaWindowSizeSeconds.In(values)),
        ControllerWindow = WindowOf(
            QuotaKeys.ControllerQuotaWindowNum.In(values), QuotaKeys.ControllerQuotaWindowSizeSeconds.In(values)),
    };

    // The current sample is not over yet: the others count.
    private static TimeSpan WindowOf(int samples, int seconds) =>
        Durations.OfSeconds(Math.Max(1, samples - 1L) * seconds);
}
