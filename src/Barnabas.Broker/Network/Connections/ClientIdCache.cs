using System.Text;

using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>Most connections use the same client id all the time, so its string is created once.</summary>
internal struct ClientIdCache
{
    private byte[]? _bytes;
    private string? _text;

    /// <summary>Null if the client sent none.</summary>
    public string? Of(scoped in RequestFrame header)
    {
        if (!header.HasClientId)
        {
            return null;
        }

        if (_text is null || !header.ClientId.SequenceEqual(_bytes))
        {
            _bytes = header.ClientId.ToArray();
            _text = Encoding.UTF8.GetString(header.ClientId);
        }

        return _text;
    }
}
