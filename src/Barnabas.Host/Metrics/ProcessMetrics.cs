using System.Diagnostics;
using Barnabas.Platform;

namespace Barnabas.Host;

/// <summary>Metrics of the process, under the usual names of Prometheus clients.</summary>
internal static class ProcessMetrics
{
    public static void AddTo(MetricRegistry registry)
    {
        registry.Add(
            "process:type=cpu,name=seconds",
            MetricKind.Count,
            "s",
            () => [Sample.Of(Read(process => process.TotalProcessorTime.TotalSeconds))]);
        registry.Add("process:type=resident,name=memory_bytes", "bytes", () => Environment.WorkingSet);
        registry.Add("process:type=threads", "threads", () => Read(process => process.Threads.Count));
        registry.Add("dotnet:type=gc,name=heap_bytes", "bytes", () => GC.GetTotalMemory(forceFullCollection: false));
        AddCount("dotnet:type=gc,name=collections", "collections", () => GC.CollectionCount(0));
        AddCount("dotnet:type=gc,name=allocated_bytes", "bytes", () => GC.GetTotalAllocatedBytes());
        AddCount("dotnet:type=gc,name=pause_seconds", "s", () => GC.GetTotalPauseDuration().TotalSeconds);
        AddCount("dotnet:type=lock,name=contentions", "waits", () => Monitor.LockContentionCount);
        AddOfLinux("process:type=open,name=fds", "files", ProcFiles.OpenFiles);
        AddOfLinux("process:type=max,name=fds", "files", ProcFiles.OpenFilesMax);
        // These only grow, but are gauges in Kafka.
        AddOfLinux("kafka.server:type=KafkaServer,name=linux-disk-read-bytes", "bytes", ProcFiles.BytesRead);
        AddOfLinux("kafka.server:type=KafkaServer,name=linux-disk-write-bytes", "bytes", ProcFiles.BytesWritten);

        void AddCount(string bean, string unit, Func<double> read) =>
            registry.Add(bean, MetricKind.Count, unit, () => [Sample.Of(read())]);

        void AddOfLinux(string bean, string unit, Func<double?> read) =>
            registry.Add(bean, MetricKind.Value, unit, () => read() is { } value ? [Sample.Of(value)] : []);
    }

    /// <summary>
    /// The durations of reactor turns, in which the other connections of a reactor wait, the idle share of the
    /// reactors, and the number of connections that were moved between them.
    /// </summary>
    public static void AddReactors(MetricRegistry registry, TransportOptions transport)
    {
        Histogram turns = transport.Turns;
        RecentDistribution recent = new();
        registry.Add("barnabas:type=reactor,name=connections_moved", "connections", transport.Moves);
        registry.Add("barnabas:type=reactor,name=takeovers", "takeovers", transport.Takeovers);
        registry.Add(
            "barnabas:type=reactor,name=turn_microseconds", MetricKind.Distribution, "us", () => [Sample.Of(turns)]);
        registry.Add(
            "barnabas:type=reactor,name=longest_turn_microseconds",
            "us",
            () => recent.Of(turns.Snapshot(), transport.Time.Monotonic).Quantile(1));

        // Reactors do the work of Kafka's network threads and of its request handlers. Only those of Linux are timed.
        RecentRate busy = new(() => turns.Snapshot().Sum, transport.Time);
        AddIdle(
            "kafka.network:type=SocketServer,name=NetworkProcessorAvgIdlePercent",
            "kafka_network_socketserver_networkprocessoravgidle_percent");
        AddIdle(
            "kafka.server:type=KafkaRequestHandlerPool,name=RequestHandlerAvgIdlePercent",
            "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent");

        void AddIdle(string bean, string family) => registry.Add(
            MetricName.Parse(bean, MetricKind.Value).As(family),
            MetricKind.Value,
            "ratio",
            () => !HostSystem.IsPortable
                ? [Sample.Of(Math.Max(0, 1 - (busy.PerSecond() / TimeSpan.MicrosecondsPerSecond / transport.Reactors)))]
                : []);
    }

    private static double Read(Func<Process, double> read)
    {
        using Process self = Process.GetCurrentProcess();
        return read(self);
    }
}
