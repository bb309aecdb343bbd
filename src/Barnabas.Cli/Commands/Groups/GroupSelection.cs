using System.CommandLine;
using Barnabas.Client;

namespace Barnabas.Cli;

/// <summary>The options <c>--group</c> and <c>--all-groups</c>.</summary>
internal sealed class GroupSelection(string description)
{
    public Option<string[]> Named { get; } = SharedOptions.Value<string[]>("--group", "id", description);

    public Option<bool> All { get; } = SharedOptions.Flag("--all-groups", "All groups");

    /// <param name="isOfTool">Which groups <c>--all-groups</c> means.</param>
    public async Task<IReadOnlyList<string>> SelectAsync(
        ParseResult parsed, KafkaAdmin admin, Func<GroupListing, bool> isOfTool, CancellationToken cancellation)
    {
        string[] named = parsed.GetValue(Named) ?? [];
        bool all = parsed.GetValue(All);
        if (all == (named.Length > 0))
        {
            throw new CommandFailure("This action takes one of these options: [all-groups], [group]");
        }

        return all
            ?
            [
                .. (await admin.ListGroupsAsync(cancellation: cancellation).ConfigureAwait(false))
                    .Where(isOfTool)
                    .Select(static group => group.GroupId),
            ]
            : named;
    }
}
