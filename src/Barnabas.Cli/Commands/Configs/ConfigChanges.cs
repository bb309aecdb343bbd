using System.Text.RegularExpressions;
using Barnabas.Client;

namespace Barnabas.Cli;

/// <summary>Parses the changes that <c>barnabas configs --alter</c> makes.</summary>
internal static partial class ConfigChanges
{
    /// <param name="added">As <c>a=1,b=[2,3]</c>; square brackets enclose a value with commas.</param>
    /// <param name="file">Properties to add.</param>
    /// <param name="deleted">As <c>a,b</c>.</param>
    public static IReadOnlyList<ConfigAlteration> Parse(
        string? added, FileInfo? file, string? deleted, Messages messages)
    {
        if (added is null && file is null && deleted is null)
        {
            throw new CommandFailure(
                "At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter");
        }

        if (added is not null && file is not null)
        {
            throw new CommandFailure("Only one of --add-config or --add-config-file must be specified");
        }

        List<ConfigAlteration> changes = [];
        foreach (string pair in added is null ? [] : CommaOutsideBrackets().Split(added))
        {
            string[] parts = pair.Split('=', 2, StringSplitOptions.TrimEntries);
            if (parts.Length < 2 || parts[0].Length == 0)
            {
                throw new CommandFailure(
                    "Invalid entity config: all configs to be added must be in the format \"key=val\" or "
                    + "\"key=[val1,val2]\" to group values which contain commas.");
            }

            string value = parts[1].StartsWith('[') && parts[1].EndsWith(']') ? parts[1][1..^1] : parts[1];
            changes.Add(new ConfigAlteration(parts[0], ConfigOperation.Set, value));
        }

        if (file is not null)
        {
            changes.AddRange(InputFile.ReadEntries(file, messages).Select(static entry =>
                new ConfigAlteration(entry.Key, ConfigOperation.Set, entry.Value.Value)));
        }

        changes.AddRange((deleted?.Split(',', StringSplitOptions.TrimEntries) ?? [])
            .Select(static name => new ConfigAlteration(name, ConfigOperation.Delete, null)));
        return changes;
    }

    [GeneratedRegex(@",(?=[^\]]*(?:\[|$))")]
    private static partial Regex CommaOutsideBrackets();
}
