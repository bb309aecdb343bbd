using System.Buffers.Binary;
using System.ComponentModel;
using System.Globalization;
using System.Net;

namespace Barnabas.Kernel;

/// <summary>
/// Reads an IP address as Java does. <see cref="IPAddress"/> also takes octal and hexadecimal parts, and tells an IPv4
/// address from its mapped form in IPv6.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class JavaAddress
{
    private const int V4LengthMax = 15;
    private const int V4Bytes = 4;

    /// <summary>Null if the text is no address. It has neither brackets nor a port.</summary>
    public static IPAddress? Parse(string text) => !text.Contains(':', StringComparison.Ordinal) ? ParseV4(text)
        : text[0] == '[' || !IPAddress.TryParse(text, out IPAddress? address) ? null
        : address.IsIPv4MappedToIPv6 ? address.MapToIPv4()
        : address;

    /// <summary>Up to four decimal numbers, of which the last fills the remaining bytes.</summary>
    private static IPAddress? ParseV4(string text)
    {
        if (text.Length > V4LengthMax || text.Split('.') is not { Length: <= V4Bytes } parts)
        {
            return null;
        }

        ulong value = 0;
        for (int i = 0; i < parts.Length; i++)
        {
            int bits = 8 * (i == parts.Length - 1 ? V4Bytes - i : 1);
            if (!parts[i].All(char.IsAsciiDigit)
                || !ulong.TryParse(parts[i], CultureInfo.InvariantCulture, out ulong part)
                || part >> bits != 0)
            {
                return null;
            }

            value = (value << bits) | part;
        }

        Span<byte> bytes = stackalloc byte[V4Bytes];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, (uint)value);
        return new IPAddress(bytes);
    }
}
