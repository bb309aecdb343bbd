using System.Diagnostics;
using System.Globalization;
using System.Runtime;
using Barnabas.Client;
using Barnabas.ClientBench;

// Usage: SUBJECT CASE BROKER TOPIC SIZE CODEC COUNT, or: create BROKER TOPIC PARTITIONS FORMER_TOPIC
// SUBJECT is ours or confluent, CASE produce, consume, latency or rest. One measurement for each process, so that its
// processor time and memory are those of one client. Prints: records per second, processor microseconds per record,
// allocated bytes per record, peak resident MiB; for latency the median and the 99th percentile in microseconds first.
// For rest: the resident KiB that a producer and a consumer add, which have handled one record and wait for the next,
// and those of the whole process. With "turns" as the last argument it prints "ready" after its warm-up, and then
// measures once for each line of its input.
if (args is ["create", var address, var name, var partitions, var former])
{
    await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = address });
    await admin.DeleteTopicsAsync([former]);
    NewTopic topic = new(name) { Partitions = int.Parse(partitions, CultureInfo.InvariantCulture) };
    (await admin.CreateTopicsAsync([topic]))[0].ThrowIfFailed();
    return 0;
}

if (args is not ([_, _, _, _, _, _, _] or [_, _, _, _, _, _, _, "turns"]))
{
    Console.Error.WriteLine("usage: ours|confluent produce|consume|latency|rest BROKER TOPIC SIZE CODEC COUNT [turns]");
    return 2;
}

int size = int.Parse(args[4], CultureInfo.InvariantCulture);
int count = int.Parse(args[6], CultureInfo.InvariantCulture);
ISubject subject = args[0] == "ours"
    ? new OurSubject(args[2], args[3], args[5])
    : new ConfluentSubject(args[2], args[3], args[5]);

if (args[1] == "rest")
{
    long before = Resident();
    await subject.RestAsync();
    await Task.Delay(5000);
    long now = Resident();
    Console.WriteLine($"{(now - before) / 1024}\t{now / 1024}");
    await subject.DisposeAsync();
    return 0;
}

// Connections, the topic's metadata and compiled code are there before the clock starts.
byte[] value = new byte[size];
new Random(1).NextBytes(value.AsSpan(0, size / 2));
await subject.WarmUpAsync(args[1], value);
if (args[1] == "latency")
{
    // Awaiting takes other code than the records before: its compilation is not part of the latency either.
    for (int i = 0; i < 10_000; i++)
    {
        await subject.ProduceOneAsync(value);
    }
}

if (args.Length == 7)
{
    Console.WriteLine(await MeasureAsync());
}
else
{
    await WaitForCompilerAsync();
    Console.WriteLine("ready");
    while (Console.ReadLine() is not null)
    {
        Console.WriteLine(await MeasureAgainAsync());
    }
}

await subject.DisposeAsync();
return 0;

// The runtime optimizes hot code on a thread of its own for seconds, which would count as time of the client.
async Task WaitForCompilerAsync()
{
    TimeSpan compiled;
    do
    {
        compiled = JitInfo.GetCompilationTime();
        long began = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(began) < TimeSpan.FromMilliseconds(400))
        {
            await MeasureAgainAsync();
        }
    }
    while (JitInfo.GetCompilationTime() - compiled > TimeSpan.FromMilliseconds(10));
}

Task<string> MeasureAgainAsync()
{
    if (args[1] == "consume")
    {
        subject.Rewind();
    }

    return MeasureAsync();
}

async Task<string> MeasureAsync()
{
    TimeSpan processor = Environment.CpuUsage.TotalTime;
    long allocated = GC.GetTotalAllocatedBytes(precise: true);
    long began = Stopwatch.GetTimestamp();
    string prefix = "";
    switch (args[1])
    {
        case "produce":
            await subject.ProduceAsync(value, count);
            break;
        case "consume":
            await subject.ConsumeAsync(count);
            break;
        default:
            long[] times = new long[count];
            for (int i = 0; i < count; i++)
            {
                long sent = Stopwatch.GetTimestamp();
                await subject.ProduceOneAsync(value);
                times[i] = Stopwatch.GetTimestamp() - sent;
            }

            Array.Sort(times);
            prefix = $"{Microseconds(times[count / 2])}\t{Microseconds(times[count * 99 / 100])}\t";
            break;
    }

    double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
    double perRecord = (Environment.CpuUsage.TotalTime - processor).TotalMicroseconds / count;
    long bytes = (GC.GetTotalAllocatedBytes(precise: true) - allocated) / count;
    using Process self = Process.GetCurrentProcess();
    return string.Create(
        CultureInfo.InvariantCulture,
        $"{prefix}{count / seconds:F0}\t{perRecord:F4}\t{bytes}\t{self.PeakWorkingSet64 / 1048576}");
}

static long Resident()
{
    using Process self = Process.GetCurrentProcess();
    return self.WorkingSet64;
}

static string Microseconds(long ticks) =>
    (ticks * 1e6 / Stopwatch.Frequency).ToString("F0", CultureInfo.InvariantCulture);
