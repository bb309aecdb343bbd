using System.Net.Security;

namespace Barnabas.Client.Tests;

public sealed class KerberosExchangeTests
{
    /// <summary>
    /// The library says GenericFailure while the Kerberos server does not answer, and UnknownCredentials without a
    /// ticket. Clients give up after an error that is not retriable.
    /// </summary>
    [Theory]
    [InlineData(NegotiateAuthenticationStatusCode.GenericFailure, true)]
    [InlineData(NegotiateAuthenticationStatusCode.UnknownCredentials, false)]
    public void An_outage_of_the_Kerberos_server_is_no_refusal(NegotiateAuthenticationStatusCode status, bool passes) =>
        Assert.Equal(passes, KerberosExchange.Refusal(status, "kafka/broker").IsRetriable);
}
