using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>
/// Every API on both kinds of listener, for users with no, allowing and denying ACLs, and with each single permission
/// granted or denied: the errors, and what the responses reveal, are those of Apache Kafka.
/// </summary>
[Trait("Suite", "Interop")]
public sealed class PeerAuthorizationTests
{
    [PeerFact]
    public void Every_API_is_authorized_as_by_Kafka()
    {
        int first = TestPorts.Take(2);
        int second = TestPorts.Take(2);
        using KafkaProcess kafka = new(first, AclCluster.Properties(first, first + 1, second, second + 1));
        using TestNode node = AclCluster.StartNode();
        kafka.AwaitReady();
        using AclCluster theirs = new(first, second, second + 1);
        using AclCluster ours = AclCluster.Of(node);
        theirs.Fill();
        ours.Fill();

        List<string> differences = [];
        int compared = 0;
        foreach (bool isReal in (bool[])[true, false])
        {
            Dictionary<(string, bool), (ApiCase Case, short[] Versions)> ofKafka = EveryApiTests.Cases(theirs, isReal)
                .ToDictionary(static entry => (entry.Case.Name, entry.Case.IsForController));
            foreach ((ApiCase request, short[] versions) in EveryApiTests.Cases(ours, isReal))
            {
                (ApiCase twin, short[] served) = ofKafka[(request.Name, request.IsForController)];
                short[] common = [.. versions.Intersect(served)];
                foreach (short version in common)
                {
                    foreach (string user in UsersFor(request, isReal, isHighest: version == common[^1]))
                    {
                        string expected = twin.Ask(theirs, user, version);
                        string actual = request.Ask(ours, user, version);
                        compared++;
                        if (expected != actual && !IsIntended(request, expected, actual))
                        {
                            differences.Add(
                                $"{request.Name}{(request.IsForController ? " (controller)" : "")} v{version} {user}: "
                                + $"Kafka '{expected}', here '{actual}'");
                        }
                    }
                }
            }
        }

        Assert.True(
            differences.Count == 0, $"{differences.Count} of {compared}:\n{string.Join('\n', differences.Take(20))}");
        Assert.Empty(node.Faults);
    }

    private static bool IsIntended(ApiCase request, string kafka, string here) => request.Api switch
    {
        // Kafka's controller advertises these and has no handlers for them.
        ApiKey.DescribeDelegationToken or ApiKey.DescribeUserScramCredentials =>
            request.IsForController && kafka.StartsWith("UnknownServerError", StringComparison.Ordinal),
        // Also without an authorizer: here a wrong producer id is reported before an unknown topic.
        ApiKey.TxnOffsetCommit =>
            here == kafka.Replace("UnknownTopicOrPartition", "InvalidProducerIdMapping", StringComparison.Ordinal),
        // Kafka tells the id of a topic that it denies.
        ApiKey.AlterShareGroupOffsets => here == kafka.Replace(
            " id Partitions[TopicAuthorizationFailed",
            " Partitions[TopicAuthorizationFailed",
            StringComparison.Ordinal),
        // Also without an authorizer: Kafka leaves out a partition without acknowledgements, which succeeds here.
        ApiKey.ShareAcknowledge => kafka.Length == 0 && here == "Responses[id Partitions[]]",
        _ => false,
    };

    /// <summary>Requests that would change the node are sent only by users to whom they must be denied.</summary>
    private static string[] UsersFor(ApiCase request, bool isReal, bool isHighest) => isReal
        ?
        [
            AclCluster.Nobody,
            AclCluster.Denied,
            AclCluster.Only(Metadata.Permission.Topic(Metadata.AccessOperation.Describe)),
        ]
        : isHighest || request.Api is ApiKey.OffsetFetch or ApiKey.OffsetCommit or ApiKey.DeleteTopics
            ? AclCluster.Users
            : [AclCluster.Nobody, AclCluster.Allowed];
}
