using System.Buffers.Binary;
using System.Globalization;
using System.Net;

namespace Barnabas.Metadata;

/// <summary>The addresses that the host of an ACL matches. The default value contains none.</summary>
internal readonly struct HostRange
{
    private const int BitsV4 = 32;
    private const int BitsV6 = 128;

    private readonly UInt128 _network;
    private readonly UInt128 _mask;
    private readonly bool _hasV4;
    private readonly bool _hasV6;

    private HostRange(UInt128 address, UInt128 mask, bool hasV4, bool hasV6) =>
        (_network, _mask, _hasV4, _hasV6) = (address & mask, mask, hasV4, hasV6);

    /// <summary>False for anything but <c>*</c>, an address or a range: host names are never resolved.</summary>
    public static bool TryParse(string host, out HostRange range)
    {
        range = default;
        if (host == AccessControlEntry.Wildcard)
        {
            range = new HostRange(0, 0, hasV4: true, hasV6: true);
            return true;
        }

        int slash = host.IndexOf('/', StringComparison.Ordinal);
        ReadOnlySpan<char> text = slash < 0 ? host : host.AsSpan(0, slash);
        bool isV4 = !text.Contains(':');
        int width = isV4 ? BitsV4 : BitsV6;
        int bits = width;
        if (!(isV4 ? TryParseV4(text, out UInt128 address) : TryParseV6(text, out address))
            || (slash >= 0 && !TryParseNumber(host.AsSpan(slash + 1), width, out bits)))
        {
            return false;
        }

        range = new HostRange(address, bits == 0 ? 0 : UInt128.MaxValue << (width - bits), isV4, !isV4);
        return true;
    }

    /// <summary>An address as a number; one of IPv4 has the low 32 bits.</summary>
    public static UInt128 NumberOf(IPAddress address, out bool isV4)
    {
        Span<byte> bytes = stackalloc byte[16];
        address.TryWriteBytes(bytes, out int length);
        isV4 = length == 4;
        return isV4 ? BinaryPrimitives.ReadUInt32BigEndian(bytes) : BinaryPrimitives.ReadUInt128BigEndian(bytes);
    }

    public bool Contains(UInt128 address, bool isV4) => (isV4 ? _hasV4 : _hasV6) && (address & _mask) == _network;

    /// <summary>Four decimal numbers. <see cref="IPAddress"/> would also take fewer, and octal ones.</summary>
    private static bool TryParseV4(ReadOnlySpan<char> text, out UInt128 address)
    {
        address = 0;
        int parts = 0;
        foreach (Range part in text.Split('.'))
        {
            if (++parts > 4 || !TryParseNumber(text[part], byte.MaxValue, out int number))
            {
                return false;
            }

            address = (address << 8) | (uint)number;
        }

        return parts == 4;
    }

    private static bool TryParseV6(ReadOnlySpan<char> text, out UInt128 address)
    {
        // The zone is left out: the name of an interface would be looked up in the operating system.
        int zone = text.IndexOf('%');
        bool isAddress = IPAddress.TryParse(zone < 0 ? text : text[..zone], out IPAddress? parsed);
        address = isAddress ? NumberOf(parsed!, out _) : 0;
        return isAddress;
    }

    private static bool TryParseNumber(ReadOnlySpan<char> text, int most, out int number) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number <= most;
}
