namespace Barnabas.Cli;

/// <summary>What <c>share-consumer-perf-test</c> has consumed between two times.</summary>
internal readonly record struct ShareConsumption(DateTimeOffset Start, DateTimeOffset End, long Records, long Bytes)
{
    public double Megabytes => Bytes / (1024.0 * 1024);

    public double Seconds => Math.Max((End - Start).TotalSeconds, 0.001);

    public long Milliseconds => (long)(End - Start).TotalMilliseconds;
}
