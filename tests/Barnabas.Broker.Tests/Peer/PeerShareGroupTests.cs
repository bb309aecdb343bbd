using Barnabas.Protocol;
using static Barnabas.Broker.Tests.ShareGroupCases;

namespace Barnabas.Broker.Tests;

/// <summary>The life of a share group: the answers of this node are Apache Kafka's.</summary>
[Trait("Suite", "Interop")]
public sealed class PeerShareGroupTests(KafkaPair pair) : IClassFixture<KafkaPair>
{
    [PeerFact]
    public void A_share_group_is_served_as_by_Kafka() => pair.Compare(
        static ask =>
        {
            AclCluster.Await(() => ask.Prepare<ListGroupsResponse>(new ListGroupsRequest(), 5).ErrorCode == 0);
            Join(ask);
            Administer(ask, "with a member");
            ask.Ask<ShareGroupHeartbeatResponse>("leave", Heartbeat("queue", "m", -1), 1);
            Administer(ask, "empty");
            ask.Ask<ShareGroupDescribeResponse>("deleted", new ShareGroupDescribeRequest { GroupIds = ["queue"] }, 1);
            ask.Ask<DescribeShareGroupOffsetsResponse>("deleted offsets", Describe("queue", "t"), 1);
            ask.Ask<DeleteShareGroupOffsetsResponse>("deleted delete", Delete("queue", "t"), 0);
        },
        new Intended(@"\.LastRebalance(Ms|Reason)$", "fields of ours, which others skip"),
        new Intended(@"^bad [346]\.ErrorMessage", "own words"),
        new Intended(@"(Group|Assignment|Member)Epoch$|^ahead\.ErrorMessage", "a reset increments the group epoch"));

    private static void Join(Dialogue ask)
    {
        ShareGroupHeartbeatRequest[] bad =
        [
            Heartbeat("queue", "m", 1), Heartbeat("queue", "m", 0), Heartbeat("queue", "m", -2),
            Heartbeat("queue", "", 0, "t"), Heartbeat("queue", new string('m', 37), 0, "t"), Heartbeat("", "m", 0, "t"),
            Heartbeat("queue", "m", -1),
        ];
        for (int i = 0; i < bad.Length; i++)
        {
            ask.Ask<ShareGroupHeartbeatResponse>($"bad {i}", bad[i], 1);
        }

        AlterShareGroupOffsetsRequest both = Alter("queue", "t", 0, startOffset: 1);
        both.Topics[0].Partitions.Add(new() { PartitionIndex = 1 });
        ask.Ask<AlterShareGroupOffsetsResponse>("create", both, 0);
        AclCluster.Await(() =>
            ask.Prepare<DescribeShareGroupOffsetsResponse>(Describe("queue"), 1).Groups[0].Topics.Count > 0);
        ask.Ask<ShareGroupHeartbeatResponse>("join", Heartbeat("queue", "m", 0, "t", "absent"), 1);
        ask.Ask<ShareGroupHeartbeatResponse>("ahead", Heartbeat("queue", "m", 99), 1);
        ask.Ask<ShareGroupHeartbeatResponse>("stranger", Heartbeat("queue", "x", 1), 1);
        ask.Ask<ShareGroupHeartbeatResponse>("stranger leaves", Heartbeat("queue", "x", -1), 1);
        ask.Ask<ConsumerGroupHeartbeatResponse>("consumer", AclCluster.Joining("queue", "t"), 1);
        ask.Ask<ListGroupsResponse>("list", new ListGroupsRequest { TypesFilter = ["Share"] }, 5);
    }

    private static void Administer(Dialogue ask, string when)
    {
        ShareGroupDescribeRequest describe = new() { GroupIds = ["queue", "", "nobody"] };
        ask.Ask<ShareGroupDescribeResponse>($"{when} describe", describe, 1);
        ask.Ask<DescribeGroupsResponse>($"{when} classic", new DescribeGroupsRequest { Groups = ["queue"] }, 6);
        ask.Ask<OffsetDeleteResponse>($"{when} committed", new OffsetDeleteRequest { GroupId = "queue" }, 0);
        ask.Ask<DescribeShareGroupOffsetsResponse>($"{when} all offsets", Describe("queue"), 1);
        ask.Ask<DescribeShareGroupOffsetsResponse>($"{when} offsets", Describe("queue", "t", "set", "absent"), 1);
        ask.Ask<AlterShareGroupOffsetsResponse>($"{when} alter partition", Alter("queue", "t", 9, 0), 0);
        ask.Ask<AlterShareGroupOffsetsResponse>($"{when} alter topic", Alter("queue", "absent", 0, 0), 0);
        foreach (string topic in (string[])["absent", "set", "t"])
        {
            ask.Ask<DeleteShareGroupOffsetsResponse>($"{when} delete {topic}", Delete("queue", topic), 0);
        }

        ask.Ask<DeleteGroupsResponse>($"{when} delete", new DeleteGroupsRequest { GroupsNames = ["queue"] }, 2);
    }
}
