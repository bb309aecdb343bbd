using System.Net;

using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Security;
using Barnabas.Storage;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>One broker with a topic, and the user eve, who may read it.</summary>
public abstract class NoticeTestBase
{
    private const int UsersPort = 9094;
    private protected const string AclPath = "/kafka-acl/Topic/t";
    private protected const string UserPath = "/config/users/eve";

    private protected static readonly TimeSpan Forever = TimeSpan.FromHours(1);

    private readonly ScriptedClient _client;
    private readonly IReactor _reactor;

    private protected NoticeTestBase()
    {
        _client = new ScriptedClient(Rig.World);
        _reactor = Rig.World.AddNode("user").Start().Network.Reactors[0];
        Rig.Tree.Put(UserPath, User(salt: "a"u8));
        Rig.Tree.Put(AclPath, Acl("eve"));
        Rig.Start().CreateTopic(1, [1]);
    }

    private protected BrokerRig Rig { get; } = new(1, $"""
        log.retention.check.interval.ms=500
        authorizer.class.name=kafka.security.authorizer.AclAuthorizer
        super.users=User:ANONYMOUS
        allow.everyone.if.no.acl.found=true
        listeners=PLAINTEXT://:{SimulatedBroker.Port},USERS://:{UsersPort}
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT
        sasl.enabled.mechanisms=SCRAM-SHA-256
        listener.name.users.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule \
            required;
        """);

    private protected PartitionLog Log => Rig[1].Gauges.Partitions.Single().Log;

    private protected static string Acl(string user) => $$"""
        {"version":1,"acls":[{"principal":"User:{{user}}","permissionType":"Allow","operation":"Read","host":"*"}]}
        """;

    internal static string User(ReadOnlySpan<byte> salt)
    {
        byte[] salted = ScramAlgorithm.Sha256.SaltPassword("secret", salt, 4096);
        string credential = $"salt={Convert.ToBase64String(salt)},"
            + $"stored_key={Convert.ToBase64String(ScramAlgorithm.Sha256.StoredKey(salted))},"
            + $"server_key={Convert.ToBase64String(ScramAlgorithm.Sha256.ServerKey(salted))},iterations=4096";
        return $$"""{"version":1,"config":{"SCRAM-SHA-256":"{{credential}}"} }""";
    }

    private protected void Block(string threads, TimeSpan time) => Rig[1].Node.BlockAll(threads, time);

    private protected void Change(string path, string data)
    {
        Rig.Tree.Put(path, data);
        Rig.Announce(path);
        Rig.World.RunFor(TimeSpan.FromMilliseconds(500));
    }

    /// <summary>Null if that fails.</summary>
    private protected SimulatedClient? LogIn() => ScramLogin.Try(
        _client, new(_reactor, new IPEndPoint(Rig[1].Node.Address, UsersPort), "eve", new Findings(Rig.World)), "eve");

    /// <summary>Null if the connection is closed.</summary>
    private protected ErrorCode? Describe(SimulatedClient user) => (ErrorCode?)_client
        .TryAsk<MetadataResponse>(user, new MetadataRequest { Topics = [new() { Name = BrokerRig.Topic }] }, 9)
        ?.Topics[0].ErrorCode;
}
