using System.Net;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Simulation;
using static Barnabas.Metadata.AccessOperation;

namespace Barnabas.Metadata.Tests;

/// <summary>The authorizer's decisions, against a model that scans a list of ACLs.</summary>
public sealed class AccessPolicyTests
{
    private static readonly string[] Principals = ["User:a", "User:b", "User:*", "Group:g", "Group:h", "Group:*"];
    private static readonly string[] Hosts = ["*", "*", "10.0.0.1", "10.0.0.0/30", "10.0.1.0/24", "::1", "fd00::/8"];
    private static readonly string[] Addresses = ["10.0.0.1", "10.0.0.3", "10.0.0.4", "10.0.1.9", "::1", "fd12::5"];
    private static readonly string[] Letters = ["a", "a", "b", "ä", "ö", "*"];
    private static readonly ResourceType[] Types = [ResourceType.Topic, ResourceType.Group];

    private static readonly AccessOperation[] Operations =
        [Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs];

    /// <summary>
    /// I-96: ACLs come and go in deltas of any size, and after each the decisions are those of the remaining ones.
    /// Apache Kafka once lost a denial when another ACL of its resource was removed (CVE-2024-27309).
    /// </summary>
    [Fact]
    public void Decisions_agree_with_a_naive_model_after_any_history()
    {
        // 1,000 decisions for each seed.
        int seeds = int.TryParse(Environment.GetEnvironmentVariable("BARNABAS_ACL_SEEDS"), out int more) ? more : 100;
        HashSet<AccessReason> reasons = [];
        for (ulong seed = 1; seed <= (ulong)seeds; seed++)
        {
            SimulatedRandom random = new(seed);
            bool allowsWithoutAcls = Below(random, 2) == 0;
            SortedDictionary<Uuid, AccessControlEntry> acls = [];
            MetadataImage image = MetadataImage.Empty;
            for (int round = 0; round < 20; round++)
            {
                image = Change(random, image, acls);
                Assert.Equal(
                    acls.Values.Select(Text).Order(), image.AclIndex.Matching(Everything).Select(Text).Order());
                CheckFilter(random, image, [.. acls.Values]);
                for (int i = 0; i < 50; i++)
                {
                    reasons.Add(CheckDecision(random, image, [.. acls.Values], allowsWithoutAcls, seed));
                }
            }
        }

        Assert.Equal(Enum.GetValues<AccessReason>().Except([AccessReason.NotLoaded]).Order(), reasons.Order());
    }

    [Theory]
    [InlineData("0:0:0:0:0:0:0:1", "::1", true)]
    [InlineData("fe80:0:0:0:0:0:0:1%eth0", "fe80::1%2", true)]
    [InlineData("10.1.2.3", "::ffff:10.1.2.3", true)]
    [InlineData("10.1.2.3/8", "10.255.255.255", true)]
    [InlineData("010.0.0.0/8", "10.0.0.1", true)]
    [InlineData("0.0.0.0/0", "192.0.2.1", true)]
    [InlineData("0.0.0.0/0", "::1", false)]
    [InlineData("::/0", "192.0.2.1", false)]
    [InlineData("10.0.0.0/33", "10.0.0.0", false)]
    [InlineData("127.1", "127.0.0.1", false)]
    [InlineData("localhost", "127.0.0.1", false)]
    public void A_host_is_an_address_or_a_range(string host, string address, bool isAllowed)
    {
        AccessPolicy policy = new([], allowsWithoutAcls: false);
        AclIndex acls = AclIndex.Of(
            [new(ResourceType.Topic, "t", PatternType.Literal, "User:a", host, Read, AclPermissionType.Allow)]);
        Requester requester = policy.Identify("User:a", [], IPAddress.Parse(address));
        Assert.Equal(isAllowed, policy.Decide(acls, requester, Permission.Topic(Read), "t"u8).IsAllowed);
    }

    [Fact]
    public void A_check_among_ten_thousand_rules_allocates_nothing()
    {
        AccessPolicy policy = new(["User:admin"], allowsWithoutAcls: false);
        AclIndex acls = AclIndex.Of(Enumerable.Range(0, 10_000).Select(static i => new AccessControlEntry(
            ResourceType.Topic,
            i % 3 == 0 ? "*" : $"t{i % 1000}",
            i % 3 == 1 ? PatternType.Prefixed : PatternType.Literal,
            $"User:{i}",
            "10.0.0.0/8",
            Read,
            AclPermissionType.Allow)));
        Requester requester = policy.Identify("User:124", ["g"], IPAddress.Parse("10.0.0.1"));
        Assert.True(policy.Decide(acls, requester, Permission.Topic(Read), "t1245"u8).IsAllowed);

        long before = GC.GetAllocatedBytesForCurrentThread();
        int allowed = 0;
        for (int i = 0; i < 100; i++)
        {
            allowed += policy.Decide(acls, requester, Permission.Topic(Read), "t1245"u8).IsAllowed ? 1 : 0;
            allowed += policy.Decide(acls, requester, Permission.Topic(Read), "t99"u8).IsAllowed ? 1 : 0;
        }

        Assert.Equal((0, 100), (GC.GetAllocatedBytesForCurrentThread() - before, allowed));
    }

    private static AccessControlFilter Everything { get; } =
        new(ResourceType.Any, null, PatternType.Any, null, null, Any, AclPermissionType.Any);

    private static MetadataImage Change(
        SimulatedRandom random, MetadataImage image, SortedDictionary<Uuid, AccessControlEntry> acls)
    {
        MetadataReplay replay = new(image);
        long offset = image.Offset;
        for (int left = 1 + Below(random, 8); left > 0; left--)
        {
            int kind = acls.Count == 0 ? 9 : Below(random, 10);
            Uuid id = kind < 4 ? Pick(random, [.. acls.Keys]) : Uuid.Random(random);
            IRecordMessage record = new RemoveAccessControlEntryRecord { Id = id };
            acls.Remove(id);
            if (kind >= 3)
            {
                acls[id] = new AccessControlEntry(
                    Pick(random, Types),
                    Name(random),
                    Pick(random, [PatternType.Literal, PatternType.Prefixed]),
                    Pick(random, Principals),
                    Pick(random, Hosts),
                    Pick(random, [All, All, Write, .. Operations]),
                    Below(random, 3) == 0 ? AclPermissionType.Deny : AclPermissionType.Allow);
                record = acls[id].ToRecord(id);
            }

            replay.Replay(record, ++offset, epoch: 1, timestampMs: 0);
        }

        replay.Publish();
        return replay.Image;
    }

    private static void CheckFilter(SimulatedRandom random, MetadataImage image, List<AccessControlEntry> acls)
    {
        string name = Name(random);
        Assert.Equal(
            acls.Where(acl => Applies(acl, name)).Select(Text).Order(),
            image.AclIndex.Matching(Everything with { ResourceName = name, PatternType = PatternType.Match })
                .Select(Text).Order());
        Assert.Equal(
            acls.Where(acl => acl.ResourceName == name).Select(Text).Order(),
            image.AclIndex.Matching(Everything with { ResourceName = name }).Select(Text).Order());
    }

    private static AccessReason CheckDecision(
        SimulatedRandom random, MetadataImage image, List<AccessControlEntry> acls, bool allowsWithoutAcls, ulong seed)
    {
        AccessPolicy policy = new(["User:root", "Group:wheel"], allowsWithoutAcls);
        string user = Pick(random, ["User:a", "User:a", "User:b", "User:b", "User:c", "User:root"]);
        string[] groups = Pick<string[]>(random, [[], [], [], ["g"], ["g"], ["h", "g", "x", "y"], ["wheel"]]);
        var address = IPAddress.Parse(Pick(random, Addresses));
        Permission permission = new(Pick(random, Types), Pick(random, Operations));
        string name = Name(random);
        Requester requester = policy.Identify(user, groups, address);
        AccessDecision decision = policy.Decide(image.AclIndex, requester, permission, Encoding.UTF8.GetBytes(name));

        string[] principals = [user, "User:*", .. groups.Select(static group => $"Group:{group}")];
        Assert.Equal((seed, Model(name, permission.Operation)), (seed, decision.Reason));
        Assert.True(decision.Acl is null || Applies(decision.Acl, name));

        // A name that no ACL has stands for all others, also behind each prefix.
        IEnumerable<string> names = acls.SelectMany(static acl => (string[])[acl.ResourceName, acl.ResourceName + "!"]);
        bool mayWrite = Model("!", Write) is AccessReason.SuperUser or AccessReason.AllowedWithoutAcls
            || names.Any(some => Model(some, Write) == AccessReason.AllowingAcl);
        Permission write = permission with { Operation = Write };
        Assert.Equal((seed, mayWrite), (seed, policy.DecideForAnyName(image.AclIndex, requester, write).IsAllowed));
        return decision.Reason;

        AccessReason Model(string resource, AccessOperation operation)
        {
            List<AccessControlEntry> ofResource =
                acls.FindAll(acl => acl.ResourceType == permission.Resource && Applies(acl, resource));
            List<AccessControlEntry> matching = ofResource.FindAll(acl =>
                principals.Contains(acl.Principal) && Contains(acl.Host, address) && Covers(acl, operation));
            return user == "User:root" || groups.Contains("wheel") ? AccessReason.SuperUser
                : matching.Exists(static acl => acl.PermissionType == AclPermissionType.Deny) ? AccessReason.DenyingAcl
                : matching.Count > 0 ? AccessReason.AllowingAcl
                : ofResource.Count > 0 ? AccessReason.NoMatchingAcl
                : allowsWithoutAcls ? AccessReason.AllowedWithoutAcls
                : AccessReason.NoAcls;
        }
    }

    private static bool Applies(AccessControlEntry acl, string name) => acl.PatternType == PatternType.Prefixed
        ? name.StartsWith(acl.ResourceName, StringComparison.Ordinal)
        : acl.ResourceName == name || acl.ResourceName == "*";

    private static bool Contains(string host, IPAddress address) => host == "*"
        || host == address.ToString()
        || (IPNetwork.TryParse(host, out IPNetwork range) && range.Contains(address));

    private static bool Covers(AccessControlEntry acl, AccessOperation operation) =>
        acl.Operation == All
        || acl.Operation == operation
        || (acl.PermissionType == AclPermissionType.Allow
            && (acl.Operation, operation) is (Read or Write or Delete or Alter, Describe)
                or (AlterConfigs, DescribeConfigs));

    private static string Name(SimulatedRandom random) =>
        string.Concat(Enumerable.Range(0, 1 + Below(random, 3)).Select(_ => Pick(random, Letters)));

    private static string Text(AccessControlEntry acl) => acl.ToString();

    private static T Pick<T>(SimulatedRandom random, T[] items) => items[Below(random, items.Length)];

    private static int Below(SimulatedRandom random, int limit) => (int)(random.NextUInt64() % (ulong)limit);
}
