namespace Barnabas.Streams;

/// <summary>A task of this instance.</summary>
/// <param name="Id">The id of the task.</param>
/// <param name="IsStandby">Whether it is a standby task, which only follows the changelogs.</param>
/// <param name="IsRunning">Whether it processes records, because its stores are restored.</param>
/// <param name="Lag">Number of input records that are not processed yet.</param>
/// <param name="StoreLags">
/// Number of changelog records that each store lacks, as far as is known; 0 for restored stores.
/// </param>
public sealed record LocalTask(
    TaskId Id, bool IsStandby, bool IsRunning, long Lag, IReadOnlyDictionary<string, long> StoreLags);
