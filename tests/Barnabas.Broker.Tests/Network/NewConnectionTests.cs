using System.Diagnostics;
using System.Globalization;
using Barnabas.Protocol;
using Xunit.Abstractions;

namespace Barnabas.Broker.Tests;

/// <summary>
/// New connections are handed from the reactor that accepts them to one that is often just going to sleep. None may be
/// forgotten there until something else happens to wake it. <c>BARNABAS_STRESS_SECONDS</c> makes the test longer.
/// </summary>
[Collection(AloneCollection.Name)]
public sealed class NewConnectionTests(ITestOutputHelper output)
{
    private const int Clients = 3;

    /// <summary>A reactor that misses a wake-up sleeps until its next timer, for minutes if it is idle.</summary>
    private static readonly TimeSpan ReplyMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(
        int.Parse(Environment.GetEnvironmentVariable("BARNABAS_STRESS_SECONDS") ?? "3", CultureInfo.InvariantCulture));

    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public void Each_gets_its_first_reply_soon(int reactors, bool isLoaded)
    {
        using TestNode node = TestNode.Start(reactors: reactors);
        node.CreateTopic("t");
        using CancellationTokenSource end = new(Duration);
        Thread[] load = isLoaded ? [.. Enumerable.Range(0, 4).Select(_ => Begin(() => Produce(node, end.Token)))] : [];
        long made = 0;
        long longest = 0;
        Thread[] clients = [.. Enumerable.Range(0, Clients).Select(client => Begin(() =>
        {
            Random random = new(client);
            while (!end.IsCancellationRequested)
            {
                TimeSpan taken = ConnectAndAsk(node);
                Interlocked.Increment(ref made);
                InterlockedMax(ref longest, taken.Ticks);
                // Reactors look for work for 50 µs before they sleep.
                SpinFor(TimeSpan.FromMicroseconds(random.Next(300)));
            }
        }))];
        Array.ForEach(clients, static client => client.Join());
        Array.ForEach(load, static producer => producer.Join());
        TimeSpan worst = TimeSpan.FromTicks(longest);
        output.WriteLine($"{made} connections, the slowest first reply took {worst.TotalMilliseconds:F1} ms");
        Assert.Empty(node.Faults);
        Assert.True(worst < ReplyMax, $"A first reply took {worst}.");
        Assert.True(made > 100, $"{made} connections prove nothing.");
    }

    private static TimeSpan ConnectAndAsk(TestNode node)
    {
        long began = Stopwatch.GetTimestamp();
        using RawConnection connection = node.Connect();
        connection.Ask<ApiVersionsResponse>(new ApiVersionsRequest(), 0);
        // No connection waits in TIME_WAIT: there are not enough ports for all of them.
        connection.Socket.LingerState = new(enable: true, seconds: 0);
        return Stopwatch.GetElapsedTime(began);
    }

    /// <summary>Keeps one connection of a reactor busy, so that reactors hand connections over.</summary>
    private static void Produce(TestNode node, CancellationToken end)
    {
        using RawConnection connection = node.Connect();
        byte[] frame = Wire.Frame(Wire.Produce("t", TestBatch.Of("a value")), 9);
        while (!end.IsCancellationRequested)
        {
            connection.Send(frame);
            Assert.NotNull(connection.Receive());
        }
    }

    private static Thread Begin(ThreadStart work)
    {
        Thread thread = new(work);
        thread.Start();
        return thread;
    }

    private static void SpinFor(TimeSpan time)
    {
        long began = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(began) < time)
        {
            Thread.SpinWait(10);
        }
    }

    private static void InterlockedMax(ref long place, long value)
    {
        long seen = Volatile.Read(ref place);
        while (value > seen && Interlocked.CompareExchange(ref place, value, seen) is var now && now != seen)
        {
            seen = now;
        }
    }
}
