using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;

namespace Barnabas.Client.Hosting;

/// <summary>
/// Determines from which source a value of a configuration section comes. The configuration itself lets the later
/// source win only among equal keys, and a Kafka property has several spellings.
/// </summary>
internal sealed class ConfigurationSources(IConfigurationSection section)
{
    private readonly List<IConfigurationProvider> _providers = [.. ProvidersOf(RootOf(section))];

    /// <summary>The position of the last source that has this key; -1 if unknown.</summary>
    public int PositionOf(string path) => _providers.FindLastIndex(provider => provider.TryGet(path, out _));

    private static IEnumerable<IConfigurationProvider> ProvidersOf(IConfigurationRoot? root) =>
        (root?.Providers ?? []).SelectMany(static provider =>
            provider is ChainedConfigurationProvider { Configuration: IConfigurationRoot inner }
                ? ProvidersOf(inner)
                : [provider]);

    // A section has no public way to its root. Without it, all values count as those of one source, whose conflicts
    // are reported.
    private static IConfigurationRoot? RootOf(IConfigurationSection section)
    {
        try
        {
            return section is ConfigurationSection standard ? Root(standard) : null;
        }
        catch (MissingFieldException)
        {
            return null;
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_root")]
    private static extern ref IConfigurationRoot Root(ConfigurationSection section);
}
