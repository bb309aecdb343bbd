using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// The number of requests of an API and their durations in microseconds. There is no queue of requests:
/// <see cref="QueueTime"/> is the wait for earlier requests in the same turn of the reactor. From any thread.
/// </summary>
/// <param name="name">Null for that of the API.</param>
public sealed class RequestCounters(ApiKeyFacts api, string? name = null)
{
    private readonly CounterGroup _versions = new(api.HighestVersion + 1);

    public string Name { get; } = name ?? api.Name;

    public int VersionLimit => _versions.Width;

    /// <summary>From arrival to response.</summary>
    public Histogram TotalTime { get; } = new();

    /// <summary>The time in the handler.</summary>
    public Histogram LocalTime { get; } = new();

    public Histogram QueueTime { get; } = new();

    public long Of(int version) => _versions[version];

    /// <param name="version">
    /// ApiVersions is also answered in unknown versions; those are counted as the nearest known one.
    /// </param>
    internal void Count(short version) => _versions.Add(Math.Clamp(version, 0, _versions.Width - 1), 1);

    internal void OnBegun(TimeSpan queued) => QueueTime.Record(Microseconds(queued));

    internal void OnHandled(TimeSpan taken) => LocalTime.Record(Microseconds(taken));

    internal void OnAnswered(TimeSpan taken) => TotalTime.Record(Microseconds(taken));

    private static long Microseconds(TimeSpan time) => time.Ticks / TimeSpan.TicksPerMicrosecond;
}
