using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>How connections to a kind of listener are secured; each part is null if the listener lacks it.</summary>
internal readonly record struct PeerSecurity(ITlsConnector? Tls, PeerCredentials? Login);
