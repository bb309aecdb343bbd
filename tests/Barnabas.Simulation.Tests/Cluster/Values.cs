using System.Buffers.Binary;
using Barnabas.Records;

namespace Barnabas.Simulation.Tests;

/// <summary>The values that clients write: all are unique and contain their origin.</summary>
internal static class Values
{
    public static long New(int partition, long number) => ((long)partition << 32) + number;

    public static int PartitionOf(long value) => (int)(value >> 32);

    public static byte[] ToBatch(
        RecordBatchBuilder builder, in RecordBatchTemplate template, IReadOnlyList<long> values, TimeProvider time)
    {
        builder.Reset(template);
        foreach (long value in values)
        {
            byte[] bytes = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(bytes, value);
            builder.TryAppend(time.GetUtcNow().ToUnixTimeMilliseconds(), OptionalBytes.Null, bytes);
        }

        return builder.Build().ToArray();
    }

    public static string FirstDifference<T>(IReadOnlyList<T> expected, IReadOnlyList<T> found)
    {
        int same = 0;
        while (same < expected.Count && same < found.Count && Equals(expected[same], found[same]))
        {
            same++;
        }

        return $"{expected.Count} records should be there and {found.Count} are; the first difference is number "
            + $"{same}, {expected.ElementAtOrDefault(same)} and {found.ElementAtOrDefault(same)}";
    }
}
