using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>Serdes in addition to those of the client. Their formats are those of Java.</summary>
public static class StreamsSerdes
{
    extension(Serdes)
    {
        /// <summary>One byte, 0 or 1.</summary>
        public static ISerde<bool> Boolean => BooleanSerde.Instance;

        /// <summary>The format of <paramref name="inner"/>, for the corresponding nullable type.</summary>
        public static ISerde<T?> Nullable<T>(ISerde<T> inner)
            where T : struct => new NullableSerde<T>(inner);

        /// <summary>Keys of a windowed table: the key, then the start of its window.</summary>
        /// <param name="inner">The serde of the key without its window.</param>
        /// <param name="size">The size of the windows. It is not serialized, so readers must use the same size.</param>
        public static ISerde<Windowed<TKey>> TimeWindowed<TKey>(ISerde<TKey> inner, TimeSpan size) =>
            new TimeWindowedSerde<TKey>(inner, (long)size.TotalMilliseconds);

        /// <summary>Keys of a table with session windows: the key, then the end and the start of its session.</summary>
        public static ISerde<Windowed<TKey>> SessionWindowed<TKey>(ISerde<TKey> inner) =>
            new SessionWindowedSerde<TKey>(inner);

        /// <summary>
        /// The default serde of a type. There is one for string, byte[], Guid, bool and the number types of the
        /// client's serdes, and for their nullable types.
        /// </summary>
        /// <exception cref="TopologyException">There is no default serde for <typeparamref name="T"/>.</exception>
        public static ISerde<T> For<T>() => Find(typeof(T)) as ISerde<T> ?? throw new TopologyException(
            $"There is no default serde for {typeof(T)}. Pass one, for example with Consumed, Produced, Grouped or "
            + "Materialized, or call StreamsBuilder.SetDefaultSerde or UseJsonSerdes.");
    }

    internal static object? Find(Type type) => type switch
    {
        _ when type == typeof(string) => Serdes.Utf8,
        _ when type == typeof(byte[]) => Serdes.ByteArray,
        _ when type == typeof(short) => Serdes.Int16,
        _ when type == typeof(int) => Serdes.Int32,
        _ when type == typeof(long) => Serdes.Int64,
        _ when type == typeof(float) => Serdes.Single,
        _ when type == typeof(double) => Serdes.Double,
        _ when type == typeof(bool) => BooleanSerde.Instance,
        _ when type == typeof(Guid) => Serdes.Guid,
        _ when type == typeof(short?) => new NullableSerde<short>(Serdes.Int16),
        _ when type == typeof(int?) => new NullableSerde<int>(Serdes.Int32),
        _ when type == typeof(long?) => new NullableSerde<long>(Serdes.Int64),
        _ when type == typeof(float?) => new NullableSerde<float>(Serdes.Single),
        _ when type == typeof(double?) => new NullableSerde<double>(Serdes.Double),
        _ when type == typeof(bool?) => new NullableSerde<bool>(BooleanSerde.Instance),
        _ when type == typeof(Guid?) => new NullableSerde<Guid>(Serdes.Guid),
        _ => null,
    };
}
