namespace Barnabas.Broker;

/// <summary>A node in one of the two modes, KRaft or ZooKeeper. From any thread.</summary>
internal interface IClusterNode
{
    /// <summary>Null until the log directories are open and the node knows its cluster.</summary>
    NodeRuntime? Runtime { get; }

    /// <summary>Null while <see cref="Runtime"/> is.</summary>
    BrokerGauges? Gauges { get; }

    /// <summary>What the operator should know about, one sentence each.</summary>
    IReadOnlyList<string> Problems { get; }

    void Start();

    void Close(Action whenClosed);
}
