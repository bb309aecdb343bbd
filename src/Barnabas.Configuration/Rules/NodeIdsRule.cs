using System.Globalization;

namespace Barnabas.Configuration;

/// <summary>Entries that are ids of nodes.</summary>
internal sealed class NodeIdsRule : ConfigRule
{
    public override string? Check(ConfigKey key, object? value)
    {
        foreach (string item in value as IReadOnlyList<string> ?? [])
        {
            if (!int.TryParse(item, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            {
                return Invalid(key, value, $"'{item}' is not a node id");
            }
        }

        return null;
    }

    public override string ToString() => "list of node ids";
}
