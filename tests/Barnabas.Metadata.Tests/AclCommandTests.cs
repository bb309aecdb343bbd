using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata.Tests;

public sealed class AclCommandTests
{
    private readonly ControllerContext _controller = new();

    [Fact]
    public void An_ACL_is_stored_once_however_often_it_is_created()
    {
        Assert.Equal([0, 0, 0], Create(_controller, Acl("t"), Acl("t"), Acl("u")));
        Assert.Equal([0], Create(_controller, Acl("t")));
        Assert.Equal(["t", "u"], Names());
    }

    [Fact]
    public void An_invalid_ACL_does_not_keep_the_others_from_being_created()
    {
        Action<CreateAclsRequest.AclCreation>[] mistakes =
        [
            static acl => acl.ResourceName = "",
            static acl => acl.ResourceType = (sbyte)ResourceType.Cluster,
            static acl => acl.ResourceType = (sbyte)ResourceType.Any,
            static acl => acl.ResourceType = 99,
            static acl => acl.ResourcePatternType = (sbyte)PatternType.Match,
            static acl => acl.Operation = (sbyte)AccessOperation.Any,
            static acl => acl.Operation = -5,
            static acl => acl.PermissionType = (sbyte)AclPermissionType.Any,
            static acl => acl.Principal = "alice",
            static acl => acl.Host = "",
            static acl => acl.Host = "10.0.0.0/40",
            static acl => acl.Host = "example.org/8",
        ];
        foreach (Action<CreateAclsRequest.AclCreation> mistake in mistakes)
        {
            CreateAclsRequest.AclCreation wrong = Acl("wrong");
            mistake(wrong);
            Assert.Equal([ErrorCode.InvalidRequest, 0], Create(_controller, wrong, Acl("t")));
        }

        Assert.Equal(["t"], Names());
    }

    [Theory]
    [InlineData("4.4-IV0", ErrorCode.UnsupportedVersion)]
    [InlineData("4.4-IV1", ErrorCode.None)]
    public void A_range_of_hosts_needs_nodes_that_enforce_it(string name, ErrorCode error)
    {
        Assert.True(MetadataVersion.TryParse(name, out MetadataVersion version));
        ControllerContext controller =
            new(bootstrap: BootstrapMetadata.FromFeatures(version, new Dictionary<string, short>(), [], "test"));
        CreateAclsRequest.AclCreation acl = Acl("t");
        acl.Host = "10.0.0.0/8";
        Assert.Equal([error], Create(controller, acl));
    }

    [Fact]
    public void Each_filter_lists_its_matches_and_an_ACL_is_deleted_once()
    {
        Create(_controller, Acl("*"), Acl("or", PatternType.Prefixed), Acl("orders"), Acl("other"));
        DeleteAclsResponse response = Delete(
            Filter("orders", PatternType.Match), Filter("orders", PatternType.Any), Filter("x", (PatternType)9));
        Assert.Equal(
            ["0: * or orders", "0: orders", "42: "],
            response.FilterResults.Select(static result =>
                $"{result.ErrorCode}: {string.Join(' ', result.MatchingAcls.Select(static acl => acl.ResourceName))}"));
        Assert.Equal(["other"], Names());
    }

    [Fact]
    public void A_deletion_of_too_many_ACLs_deletes_none()
    {
        Create(_controller, [.. Enumerable.Range(0, 6000).Select(static i => Acl($"a{i}"))]);
        Create(_controller, [.. Enumerable.Range(0, 6000).Select(static i => Acl($"b{i}"))]);
        DeleteAclsResponse.DeleteAclsFilterResult result = Delete(Filter(null, PatternType.Any)).FilterResults[0];
        Assert.Equal(ErrorCode.InvalidRequest, (ErrorCode)result.ErrorCode);
        Assert.Contains("At most 10000", result.ErrorMessage, StringComparison.Ordinal);
        Assert.Equal(12_000, _controller.Image.Acls.Count);
    }

    private static CreateAclsRequest.AclCreation Acl(string topic, PatternType pattern = PatternType.Literal) => new()
    {
        ResourceType = (sbyte)ResourceType.Topic,
        ResourceName = topic,
        ResourcePatternType = (sbyte)pattern,
        Principal = "User:alice",
        Host = "*",
        Operation = (sbyte)AccessOperation.Read,
        PermissionType = (sbyte)AclPermissionType.Allow,
    };

    private static DeleteAclsRequest.DeleteAclsFilter Filter(string? name, PatternType pattern) => new()
    {
        ResourceTypeFilter = (sbyte)ResourceType.Any,
        ResourceNameFilter = name,
        PatternTypeFilter = (sbyte)pattern,
        PrincipalFilter = null,
        HostFilter = null,
        Operation = (sbyte)AccessOperation.Any,
        PermissionType = (sbyte)AclPermissionType.Any,
    };

    private static List<ErrorCode> Create(ControllerContext controller, params CreateAclsRequest.AclCreation[] acls) =>
        controller.Run(new CreateAclsCommand(new CreateAclsRequest { Creations = [.. acls] })).Response.Results
            .ConvertAll(static result => (ErrorCode)result.ErrorCode);

    private DeleteAclsResponse Delete(params DeleteAclsRequest.DeleteAclsFilter[] filters) =>
        _controller.Run(new DeleteAclsCommand(new DeleteAclsRequest { Filters = [.. filters] })).Response;

    private IEnumerable<string> Names() =>
        _controller.Follower.Image.Acls.Values.Select(static acl => acl.ResourceName).Order(StringComparer.Ordinal);
}
