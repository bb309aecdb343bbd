namespace Barnabas.Broker;

/// <summary>The kind of listener to which a channel connects. It selects the settings of TLS and SASL.</summary>
internal enum PeerListener
{
    /// <summary><c>inter.broker.listener.name</c>.</summary>
    InterBroker,

    /// <summary>The first of <c>controller.listener.names</c>.</summary>
    Controller,

    /// <summary>With ZooKeeper: <c>control.plane.listener.name</c>, or else the one between brokers.</summary>
    ControlPlane,

    /// <summary>The one between brokers, without a login: only ApiVersions can be sent.</summary>
    Probe,
}
