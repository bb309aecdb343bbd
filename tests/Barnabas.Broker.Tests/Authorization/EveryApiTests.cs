using System.Text.RegularExpressions;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>I-98, for every API that a broker or a controller advertises.</summary>
public sealed partial class EveryApiTests : IDisposable
{
    /// <summary>They come before authentication.</summary>
    private static readonly ApiKey[] BeforeLogin = [ApiKey.ApiVersions, ApiKey.SaslHandshake, ApiKey.SaslAuthenticate];

    private readonly TestNode _node = AclCluster.StartNode();
    private readonly AclCluster _cluster;

    public EveryApiTests()
    {
        _cluster = AclCluster.Of(_node);
        _cluster.Fill();
    }

    /// <summary>An API that is added without a check is found here, like Redpanda's of CVE-2023-50976.</summary>
    [Fact]
    public void A_user_without_permissions_changes_nothing_with_any_request()
    {
        List<(ApiCase Case, short[] Versions)> cases = Cases(_cluster, isReal: true);
        foreach (bool isController in (bool[])[false, true])
        {
            Assert.Empty(_cluster.As(AclCluster.Nobody, isController)
                .Ask<ApiVersionsResponse>(new ApiVersionsRequest(), 0).ApiKeys
                .Select(static api => (ApiKey)api.ApiKey)
                .Except(BeforeLogin)
                .Except(cases.Where(entry => entry.Case.IsForController == isController)
                    .Select(static entry => entry.Case.Api)));
        }

        string before = State();
        foreach ((ApiCase request, short[] versions) in cases)
        {
            foreach (short version in versions)
            {
                string answer = request.Ask(_cluster, AclCluster.Nobody, version);
                Assert.Equal(answer, request.Ask(_cluster, AclCluster.Denied, version));

                // The others need no permission, or return a list, which must be empty.
                Assert.True(
                    answer.Contains("AuthorizationFailed", StringComparison.Ordinal)
                    || answer is "" or "Brokers[]" or "operations=0 Brokers[]" or "Brokers[] operations=0"
                        or "DelegationTokenNotFound",
                    $"{request.Name} v{version}: {answer}");
            }
        }

        Assert.Equal(before, State());
        Assert.Empty(_node.Faults);
    }

    /// <summary>
    /// A permission matters to an API if its answer changes when that is the only one granted, or the only one denied.
    /// Apache Kafka's manual once named a wrong one (CVE-2026-41115).
    /// </summary>
    [Fact]
    public void The_manual_lists_exactly_the_permissions_that_matter_to_each_API()
    {
        SortedSet<string> observed = new(StringComparer.Ordinal);
        // Not among the cases, which are also compared with Apache Kafka.
        ApiCase ping = new("Ping of a broker", static _ => new DescribeClusterRequest { PingBrokerId = 77 });
        foreach ((ApiCase request, short[] versions) in Cases(_cluster, isReal: false)
            .Append((Case: ping, Versions: ping.VersionsOf(_cluster)))
            // Both listeners have the same handlers, but log levels need different permissions.
            .DistinctBy(
                static entry => (entry.Case.Name, entry.Case.IsForController && entry.Case.Name.Contains("Logger"))))
        {
            // Authorized operations report every permission.
            string Ask(string user) =>
                OperationsPattern().Replace(request.Ask(_cluster, user, versions[^1]), "operations");
            (string ofNobody, string ofAllowed) = (Ask(AclCluster.Nobody), Ask(AclCluster.Allowed));
            string ofDescriber = Ask(AclCluster.Only(Permission.Topic(AccessOperation.Describe)));
            observed.UnionWith(AclCluster.Permissions
                .Where(permission => Ask(AclCluster.AllBut(permission)) != ofAllowed
                    || Ask(AclCluster.Only(permission)) != ofNobody)
                .Concat(AclCluster.Dependent
                    .Where(permission => Ask(AclCluster.WithDescribe(permission)) != ofDescriber))
                .Select(permission => $"{request.Api}: {permission.Operation} on {permission.Resource}"));
        }

        string[] documented = [.. Documented()];
        string[] differences =
        [
            .. observed.Except(documented).Select(static line => $"not in the manual: {line}"),
            .. documented.Except(observed).Select(static line => $"without effect: {line}"),
        ];
        Assert.True(differences.Length == 0, string.Join('\n', differences));
        Assert.Empty(_node.Faults);
    }

    public void Dispose()
    {
        _cluster.Dispose();
        _node.Dispose();
    }

    /// <summary>Those that the node serves, with their versions.</summary>
    internal static List<(ApiCase Case, short[] Versions)> Cases(AclCluster cluster, bool isReal) =>
    [
        .. new ClientCases(cluster, isReal).All.Concat(new AdminCases(cluster, isReal).All)
            .Concat(ShareGroupCases.All(isReal))
            .Concat(ShareStateCases.All)
            .Concat(new ShareDeliveryCases(cluster).All)
            .Concat(StreamsGroupCases.All(isReal))
            .Select(apiCase => (Case: apiCase, Versions: apiCase.VersionsOf(cluster)))
            .Where(static entry => entry.Versions.Length > 0),
    ];

    private static IEnumerable<string> Documented()
    {
        DirectoryInfo root = new(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(root.FullName, "Barnabas.slnx")))
        {
            root = root.Parent!;
        }

        return
            from line in File.ReadLines(Path.Combine(root.FullName, "docs", "secure", "authorization.md"))
                .SkipWhile(static line => line != "## What each request needs")
                .Skip(1)
                .TakeWhile(static line => !line.StartsWith('#'))
            where line.StartsWith('|')
            let cells = line.Split('|')
            from api in cells[1].Split(',', StringSplitOptions.TrimEntries)
            from permission in PermissionPattern().Matches(cells[2])
            select $"{api}: {permission.Value}";
    }

    /// <summary>Offsets, transactions and most of what groups do end in a log; groups that form do not.</summary>
    private string State()
    {
        MetadataImage image = _node.Broker.Image;
        IEnumerable<long> Offsets(long timestamp) => _cluster.Admin.Ask<ListOffsetsResponse>(
            new ListOffsetsRequest
            {
                ReplicaId = -2,
                Topics =
                [
                    .. image.Topics.SortedByName().Select(topic => new ListOffsetsRequest.ListOffsetsTopic
                    {
                        Name = topic.Name,
                        Partitions =
                        [
                            .. Enumerable.Range(0, topic.PartitionCount).Select(index =>
                                new ListOffsetsRequest.ListOffsetsPartition
                                {
                                    PartitionIndex = index,
                                    Timestamp = timestamp,
                                }),
                        ],
                    }),
                ],
            },
            7).Topics.SelectMany(static topic => topic.Partitions).Select(static partition => partition.Offset);

        int groups = _cluster.Admin.Ask<ListGroupsResponse>(new ListGroupsRequest(), 4).Groups.Count;
        return $"metadata {image.Offset}, {groups} groups, logs {string.Join(' ', Offsets(-2).Zip(Offsets(-1)))}";
    }

    [GeneratedRegex("operations=[1-9a-f][0-9a-f]*")]
    private static partial Regex OperationsPattern();

    [GeneratedRegex("[A-Z][A-Za-z]+ on (Topic|Group|Cluster|TransactionalId|DelegationToken|User)")]
    private static partial Regex PermissionPattern();
}
