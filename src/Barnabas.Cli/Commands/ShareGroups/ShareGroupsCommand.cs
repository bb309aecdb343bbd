using System.CommandLine;
using Barnabas.Client;

namespace Barnabas.Cli;

/// <summary>
/// <c>barnabas share-groups</c>, like <c>kafka-share-groups</c>: lists, describes and deletes share groups, and deletes
/// or resets their offsets.
/// </summary>
internal sealed class ShareGroupsCommand() : GroupTool("share", ["Empty", "Stable", "Dead"], new OffsetResetOptions())
{
    protected override Option<bool> DeleteOffsets { get; } =
        SharedOptions.Flag("--delete-offsets", "Delete the state of topics in a share group without members");

    protected override Option<bool> ResetOffsets { get; } = SharedOptions.Flag(
        "--reset-offsets",
        "Set the start offsets of share groups without members, and forget what was delivered after them; only shows "
        + "them without --execute");

    public static Command Create() => new ShareGroupsCommand().ToCommand();

    protected override async Task<int> ActAsync(
        ParseResult parsed,
        IReadOnlyList<string> groups,
        KafkaAdmin admin,
        KafkaRequests requests,
        Messages messages,
        CancellationToken cancellation)
    {
        bool asJson = Cluster.IsJson(parsed);
        if (parsed.GetValue(Describe))
        {
            ShareGroupDescriber describer = new(admin, messages, asJson, parsed.GetValue(Verbose));
            foreach (string group in groups.Order(StringComparer.Ordinal))
            {
                await (parsed.GetValue(Members) ? describer.MembersAsync(group, cancellation)
                    : parsed.IsGiven(State) ? describer.StateAsync(group, cancellation)
                    : describer.OffsetsAsync(group, cancellation)).ConfigureAwait(false);
            }

            return 0;
        }

        if (parsed.GetValue(Delete))
        {
            GroupDeletion deletion = new(requests, messages, "share");
            await DeleteAsync(admin, deletion, groups, cancellation).ConfigureAwait(false);
            return deletion.Print(asJson);
        }

        ShareOffsetChange change = new(admin, requests, messages, asJson);
        return await (parsed.GetValue(ResetOffsets)
            ? change.ResetAsync(groups, parsed.GetValue(Groups.Named) is [_], Reset, parsed, cancellation)
            : change.DeleteTopicsAsync(groups[0], Reset.Topics(parsed), asJson, cancellation)).ConfigureAwait(false);
    }
}
