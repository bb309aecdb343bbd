using System.Text;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>TLS and SASL towards Apache Kafka.</summary>
[Trait("Category", "Peer")]
[Trait("Suite", "Interop")]
public sealed class SecurityTests(SecureBroker broker) : IClassFixture<SecureBroker>
{
    public static TheoryData<string> Mechanisms => ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"];

    [PeerTheory(NeedsKafka = true)]
    [MemberData(nameof(Mechanisms))]
    public async Task An_authenticated_client_produces_and_consumes(string mechanism)
    {
        string topic = $"secure-{Guid.NewGuid():N}";
        ClientOptions common = broker.Options(Credentials(mechanism, "wonder"));
        await using KafkaProducer<int, string> producer = new(new ProducerOptions(common));
        await producer.ProduceAsync(topic, 1, new string('x', 200_000));
        await using KafkaConsumer<int, string> consumer = new(new ConsumerOptions(common));
        consumer.Assign([new TopicPartition(topic, 0)]);
        consumer.SeekToBeginning(new TopicPartition(topic, 0));
        Assert.Equal(
            200_000, Assert.Single(await consumer.PollAsync(TimeSpan.FromSeconds(20))).Value!.Length);
    }

    [PeerTheory(NeedsKafka = true)]
    [InlineData("SCRAM-SHA-256")]
    [InlineData("OAUTHBEARER")]
    public async Task Clients_reauthenticate_on_the_same_connection(string mechanism)
    {
        string topic = $"renewed-{Guid.NewGuid():N}";
        int connections = 0;
        await using KafkaProducer<int, int> producer = new(new ProducerOptions(
            broker.Options(Credentials(mechanism, "wonder")))
        {
            Connect = (address, cancellation) =>
            {
                Interlocked.Increment(ref connections);
                return TcpStream.OpenAsync(address, cancellation);
            },
        });
        await producer.ProduceAsync(topic, 1, 0);
        int opened = connections;
        // The broker ends a session after three seconds, and closes a connection that is used after that.
        for (int i = 1; i <= 3; i++)
        {
            await Task.Delay(TimeSpan.FromSeconds(3.2));
            Assert.Equal(i, (await producer.ProduceAsync(topic, 1, i)).Offset.Value);
        }

        Assert.Equal(opened, connections);
    }

    [PeerFact(NeedsKafka = true)]
    public async Task A_wrong_password_and_an_unknown_authority_have_clear_errors()
    {
        KafkaException refused = await FailAsync(broker.Options(Credentials("SCRAM-SHA-512", "wrong")));
        Assert.Contains("SaslAuthenticationFailed", $"{refused.ErrorCode} {refused.InnerException}",
            StringComparison.Ordinal);
        KafkaException untrusted =
            await FailAsync(broker.Options(Credentials("PLAIN", "wonder")) with { Tls = new TlsOptions() });
        Assert.Contains("certificate", $"{untrusted}", StringComparison.OrdinalIgnoreCase);
    }

    [PeerFact(NeedsKafka = true)]
    public async Task Properties_of_Java_clients_work_as_they_are()
    {
        await using KafkaAdmin admin = new(AdminOptions.From(new Dictionary<string, string>
        {
            ["bootstrap.servers"] = broker.Address,
            ["security.protocol"] = "SASL_SSL",
            ["ssl.truststore.type"] = "PEM",
            ["ssl.truststore.location"] = broker.AuthorityPath,
            ["sasl.mechanism"] = "SCRAM-SHA-512",
            ["sasl.jaas.config"] = "org.apache.kafka.common.security.scram.ScramLoginModule required "
                + "username=\"alice\" password=\"wonder\";",
        }));
        Assert.Single((await admin.DescribeClusterAsync()).Brokers);
    }

    [PeerFact(NeedsKafka = true)]
    public async Task An_acl_keeps_a_user_from_writing_until_it_is_deleted()
    {
        string topic = $"guarded-{Guid.NewGuid():N}";
        await using KafkaAdmin admin = new(new AdminOptions(broker.Options(SaslCredentials.Plain("broker", "b"))));
        (await admin.CreateTopicsAsync([new NewTopic(topic)]))[0].ThrowIfFailed();
        AclBinding reading = new(AclResourceType.Topic, topic[..^1], "User:alice", AclOperation.Read)
        {
            PatternType = AclPatternType.Prefixed,
        };
        AclFilter ofTopic = new() { ResourceName = topic, PatternType = AclPatternType.Match };
        ProducerOptions alice = new(broker.Options(Credentials("PLAIN", "wonder")));

        Assert.Single(await admin.CreateAclsAsync([reading])).ThrowIfFailed();
        Assert.Equal([reading], await UntilAsync(() => admin.DescribeAclsAsync(ofTopic), count: 1));
        await using (KafkaProducer<int, int> refused = new(alice))
        {
            KafkaException error = await Assert.ThrowsAnyAsync<KafkaException>(() => refused.ProduceAsync(topic, 1, 1));
            Assert.Equal(ErrorCode.TopicAuthorizationFailed, error.ErrorCode);
        }

        Assert.Equal([reading], await admin.DeleteAclsAsync([ofTopic]));
        await UntilAsync(() => admin.DescribeAclsAsync(ofTopic), count: 0);
        await using KafkaProducer<int, int> allowed = new(alice);
        Assert.Equal(0, (await allowed.ProduceAsync(topic, 1, 1)).Offset.Value);
    }

    [PeerFact(NeedsKafka = true)]
    public async Task A_delegation_token_authenticates_until_it_is_expired()
    {
        await using KafkaAdmin admin = new(new AdminOptions(broker.Options(Credentials("PLAIN", "wonder"))));
        DelegationToken token = await admin.CreateDelegationTokenAsync(TimeSpan.FromDays(2), ["User:bob"]);
        DelegationToken listed =
            Assert.Single(await UntilAsync(() => admin.DescribeDelegationTokensAsync(["User:alice"]), count: 1));
        Assert.Equal((token.TokenId, "User:alice", token.MaxMs), (listed.TokenId, listed.Owner, listed.MaxMs));
        Assert.Equal(["User:bob"], listed.Renewers);
        ClientOptions withToken = broker.Options(
            SaslCredentials.ScramSha256(token.TokenId, Convert.ToBase64String(token.Hmac.Span), isToken: true));
        await using (KafkaAdmin holder = new(new AdminOptions(withToken)))
        {
            Assert.Single((await holder.DescribeClusterAsync()).Brokers);
        }

        DateTimeOffset expires = await admin.RenewDelegationTokenAsync(token.Hmac, TimeSpan.FromHours(3));
        Assert.InRange(expires - DateTimeOffset.UtcNow, TimeSpan.FromHours(2.9), TimeSpan.FromHours(3));

        await admin.ExpireDelegationTokenAsync(token.Hmac);
        await UntilAsync(() => admin.DescribeDelegationTokensAsync(["User:alice"]), count: 0);
        KafkaException refused = await FailAsync(withToken);
        Assert.Contains(
            "SaslAuthenticationFailed", $"{refused.ErrorCode} {refused.InnerException}", StringComparison.Ordinal);
    }

    /// <summary>The broker applies a change a little after the controller has confirmed it.</summary>
    private static async Task<IReadOnlyList<T>> UntilAsync<T>(Func<Task<IReadOnlyList<T>>> describe, int count)
    {
        IReadOnlyList<T> found = await describe();
        for (int attempt = 0; found.Count != count && attempt < 200; attempt++)
        {
            await Task.Delay(100);
            found = await describe();
        }

        Assert.Equal(count, found.Count);
        return found;
    }

    private static async Task<KafkaException> FailAsync(ClientOptions options)
    {
        await using KafkaAdmin admin = new(new AdminOptions(options) { CallTimeout = TimeSpan.FromSeconds(5) });
        return await Assert.ThrowsAsync<KafkaException>(() => admin.DescribeClusterAsync());
    }

    private static SaslCredentials Credentials(string mechanism, string password) => mechanism switch
    {
        "PLAIN" => SaslCredentials.Plain("alice", password),
        "SCRAM-SHA-256" => SaslCredentials.ScramSha256("alice", password),
        "SCRAM-SHA-512" => SaslCredentials.ScramSha512("alice", password),
        _ => SaslCredentials.OAuthBearer(_ => new ValueTask<string>(UnsecuredToken())),
    };

    // A JWT without a signature, which only brokers in tests accept.
    private static string UnsecuredToken()
    {
        long now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        return $"{Part("""{"alg":"none"}""")}.{Part($$"""{"sub":"alice","iat":{{now}},"exp":{{now + 3600}}}""")}.";

        static string Part(string json) => Convert.ToBase64String(Encoding.UTF8.GetBytes(json))
            .TrimEnd('=').Replace('+', '-').Replace('/', '_');
    }
}
