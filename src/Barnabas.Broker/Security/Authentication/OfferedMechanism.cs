namespace Barnabas.Broker;

/// <summary>A SASL mechanism that a listener offers.</summary>
/// <param name="Begin">Called on a reactor for each login.</param>
/// <param name="SessionMaxMs"><c>connections.max.reauth.ms</c>; zero or less for no limit.</param>
internal sealed record OfferedMechanism(string Name, Func<ISaslServer> Begin, long SessionMaxMs);
