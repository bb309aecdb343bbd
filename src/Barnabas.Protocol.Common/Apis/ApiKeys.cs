using System.ComponentModel;

namespace Barnabas.Protocol;

/// <summary>The table of API keys, generated from the message schemas.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class ApiKeys
{
    /// <summary>All known keys in the order of their numbers.</summary>
    public static IEnumerable<ApiKeyFacts> All
    {
        get
        {
            foreach (ApiKeyFacts? facts in ByNumber)
            {
                if (facts is not null)
                {
                    yield return facts;
                }
            }
        }
    }

    /// <summary>The properties of an API key by its number, or null if it is undefined.</summary>
    public static ApiKeyFacts? Find(short number) =>
        (ushort)number < ByNumber.Length ? ByNumber[number] : null;

    public static ApiKeyFacts Get(ApiKey key) =>
        Find((short)key) ?? throw new ArgumentOutOfRangeException(nameof(key), key, "No such api key.");
}
