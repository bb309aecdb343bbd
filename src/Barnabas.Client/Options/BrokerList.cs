using System.Collections;
using System.Runtime.CompilerServices;

namespace Barnabas.Client;

/// <summary>
/// A list of bootstrap servers: a string such as <c>"a:9092,b:9092"</c>, or a collection expression of addresses.
/// Immutable.
/// </summary>
[CollectionBuilder(typeof(BrokerList), nameof(Create))]
public sealed class BrokerList : IReadOnlyList<BrokerAddress>
{
    private readonly BrokerAddress[] _brokers;

    private BrokerList(BrokerAddress[] brokers) => _brokers = brokers;

    /// <inheritdoc/>
    public int Count => _brokers.Length;

    /// <inheritdoc/>
    public BrokerAddress this[int index] => _brokers[index];

    /// <summary>Parses a comma-separated list of addresses.</summary>
    /// <exception cref="ClientOptionException">An element is not <c>host:port</c>.</exception>
    public static implicit operator BrokerList(string text) => Parse(text);

    /// <summary>Copies an array of addresses.</summary>
    [Obsolete("Use a collection expression: [.. addresses].")]
    public static implicit operator BrokerList(BrokerAddress[] brokers) => Create(brokers);

    /// <summary>Copies a list of addresses.</summary>
    [Obsolete("Use a collection expression: [.. addresses].")]
    public static implicit operator BrokerList(List<BrokerAddress> brokers) => new([.. brokers]);

    /// <summary>Creates a list of addresses.</summary>
    public static BrokerList Create(ReadOnlySpan<BrokerAddress> brokers) => new([.. brokers]);

    /// <summary>Parses a comma-separated list of addresses.</summary>
    /// <exception cref="ClientOptionException">An element is not <c>host:port</c>.</exception>
    public static BrokerList Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        string[] parts = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return new BrokerList(Array.ConvertAll(parts, BrokerAddress.Parse));
    }

    /// <inheritdoc/>
    public IEnumerator<BrokerAddress> GetEnumerator() => ((IEnumerable<BrokerAddress>)_brokers).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Returns the addresses separated by commas, as in <c>bootstrap.servers</c>.</summary>
    public override string ToString() => string.Join(',', _brokers);
}
