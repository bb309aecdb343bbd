using System.ComponentModel;

namespace Barnabas.Protocol;

/// <summary>
/// Properties of a message class. <see cref="FirstFlexibleVersion"/> is <see cref="short.MaxValue"/> if no version has
/// compact lengths and tagged fields (KIP-482).
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct MessageFacts(
    string Name,
    short LowestVersion,
    short HighestVersion,
    short FirstFlexibleVersion)
{
    public bool Supports(short version) => version >= LowestVersion && version <= HighestVersion;

    public bool IsFlexible(short version) => version >= FirstFlexibleVersion;
}
