using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>Has a serde for every type.</summary>
internal interface ISerdeSource
{
    ISerde<T> For<T>();
}
