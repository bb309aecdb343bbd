using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams.Tests;

/// <summary>The fetched records of a partition, against a queue.</summary>
public sealed class RecordRingTests
{
    [Fact]
    public void Records_leave_in_the_order_of_their_arrival()
    {
        Random random = new(1);
        RecordRing ring = new();
        Queue<Offset> expected = new();
        for (int i = 0; i < 10_000; i++)
        {
            // A few more arrive than leave, so that the ring grows, wherever its first record lies.
            if (expected.Count == 0 || random.Next(100) < 52)
            {
                ring.Add(new ConsumeResult { Partition = default, Offset = new Offset(i), TimestampMs = i });
                expected.Enqueue(new Offset(i));
            }
            else
            {
                Assert.Equal(expected.Dequeue(), ring.First.Offset);
                ring.RemoveFirst();
            }

            Assert.Equal(expected.Count, ring.Count);
        }
    }
}
