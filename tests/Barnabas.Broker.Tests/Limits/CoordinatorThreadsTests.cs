using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>With eight reactors, the partitions of the group coordinator run on eight real threads.</summary>
public sealed class CoordinatorThreadsTests
{
    private const int Clients = 4;
    private const int GroupsOfClient = 16;

    [Fact]
    public async Task Requests_for_many_groups_are_complete_while_others_commit()
    {
        using TestNode node = TestNode.Start("offsets.topic.num.partitions=16", reactors: 8);
        node.CreateTopic("t");
        string[] groups = [.. Enumerable.Range(0, Clients * GroupsOfClient).Select(static number => $"g{number}")];
        Array.ForEach(groups, node.FindCoordinator);

        await Task.WhenAll(groups.Chunk(GroupsOfClient).Select(own => Task.Run(() => CommitAndFetch(node, own))));

        using RawConnection connection = node.Connect();
        Assert.Equal(
            groups.Order(),
            connection.Ask<ListGroupsResponse>(new ListGroupsRequest(), 4).Groups.Select(g => g.GroupId).Order());
        DeleteGroupsResponse deleted =
            connection.Ask<DeleteGroupsResponse>(new DeleteGroupsRequest { GroupsNames = [.. groups] }, 2);
        Assert.Equal(groups, deleted.Results.Where(result => result.ErrorCode == 0).Select(result => result.GroupId));
        Assert.Empty(connection.Ask<ListGroupsResponse>(new ListGroupsRequest(), 4).Groups);
        Assert.Empty(node.Faults);
    }

    private static void CommitAndFetch(TestNode node, string[] groups)
    {
        using RawConnection connection = node.Connect();
        OffsetFetchRequest fetch = new() { RequireStable = true };
        Array.ForEach(groups, group => fetch.Groups.Add(new() { GroupId = group, Topics = null }));
        for (long offset = 1; offset <= 20; offset++)
        {
            foreach (string group in groups)
            {
                OffsetCommitRequest commit = new() { GroupId = group };
                commit.Topics.Add(new() { Name = "t", Partitions = [new() { CommittedOffset = offset }] });
                Assert.Equal(0, connection.Ask<OffsetCommitResponse>(commit, 8).Topics[0].Partitions[0].ErrorCode);
            }

            Assert.Equal(
                groups.Select(group => (group, offset)),
                connection.Ask<OffsetFetchResponse>(fetch, 8).Groups
                    .Select(static found => (found.GroupId, found.Topics[0].Partitions[0].CommittedOffset)));
        }
    }
}
