using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>TLS of a node: for its listeners, and for its connections to other nodes and to ZooKeeper.</summary>
internal sealed class NodeTls
{
    private readonly Dictionary<string, ITlsConnector> _connectors = [];

    /// <summary>Null if ZooKeeper is reached without TLS.</summary>
    public ITlsConnector? ZooKeeper => _connectors.GetValueOrDefault("");

    /// <summary>For connections to this listener of other nodes; null if it has no TLS. From any thread.</summary>
    public ITlsConnector? ConnectorFor(string listener) => _connectors.GetValueOrDefault(listener);
}
