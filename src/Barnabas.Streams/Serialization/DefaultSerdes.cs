using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>The serdes that the application has set for types, in addition to those for common types.</summary>
internal sealed class DefaultSerdes
{
    private readonly Dictionary<Type, object> _byType = [];

    /// <summary>For types that have no other default; null for none.</summary>
    public ISerdeSource? Others { get; set; }

    public void Set<T>(ISerde<T> serde) => _byType[typeof(T)] = serde;

    /// <summary>The given serde, or the default one of the type if there is none.</summary>
    /// <exception cref="TopologyException">There is neither.</exception>
    public ISerde<T> Or<T>(ISerde<T>? given) => given ?? For<T>();

    /// <exception cref="TopologyException">There is no default serde for the type.</exception>
    public ISerde<T> For<T>() => _byType.GetValueOrDefault(typeof(T)) as ISerde<T>
        ?? (StreamsSerdes.Find(typeof(T)) is null ? Others?.For<T>() : null)
        ?? Serdes.For<T>();
}
