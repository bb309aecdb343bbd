using System.Text;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>What the client refuses from somebody who claims to be the broker.</summary>
public sealed class ScramExchangeTests
{
    private readonly ISaslExchange _exchange = SaslCredentials.ScramSha256("alice", "secret").Begin("host");

    [Theory]
    [InlineData("{0}more", "4096", true)]
    [InlineData("{0}", "4096", false)]
    [InlineData("other", "4096", false)]
    [InlineData("", "4096", false)]
    [InlineData("{0}more", "4095", false)]
    [InlineData("{0}more", "1000001", false)]
    [InlineData("{0}more", "many", false)]
    public async Task A_challenge_continues_the_clients_nonce_with_a_fair_number_of_iterations(
        string nonce, string iterations, bool isFair)
    {
        string first = Encoding.UTF8.GetString(await _exchange.BeginAsync(CancellationToken.None));
        string own = first[(first.IndexOf("r=", StringComparison.Ordinal) + 2)..];
        byte[] challenge = Encoding.UTF8.GetBytes(
            $"r={nonce.Replace("{0}", own, StringComparison.Ordinal)},s=c2FsdA==,i={iterations}");

        if (isFair)
        {
            Assert.NotNull(_exchange.Next(challenge));
            KafkaException unproven = Assert.Throws<KafkaException>(() => _exchange.Next("v=AAAA"u8));
            Assert.Equal(ErrorCode.SaslAuthenticationFailed, unproven.ErrorCode);
        }
        else
        {
            KafkaException refused = Assert.Throws<KafkaException>(() => _exchange.Next(challenge));
            Assert.Equal(ErrorCode.SaslAuthenticationFailed, refused.ErrorCode);
        }
    }
}
