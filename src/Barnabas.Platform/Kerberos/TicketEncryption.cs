using System.Formats.Asn1;
using System.Runtime.InteropServices;

using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>
/// Java accepts only AES unless krb5.conf has <c>allow_weak_crypto</c>. MIT Kerberos also accepts RC4 and 3DES.
/// </summary>
internal static partial class TicketEncryption
{
    private const string Library = "libkrb5.so.3";
    private const int TokenIdBytes = 2;
    private const int FirstAesType = 17;
    private const int LastAesType = 20;

    /// <param name="token">The first one of a client (RFC 4121, 4.1).</param>
    /// <exception cref="KerberosException">The encryption of its ticket or its session key is not allowed.</exception>
    public static void Check(ReadOnlySpan<byte> token)
    {
        if (!UsesAes(token.ToArray()) && !AllowsWeakCrypto())
        {
            throw new KerberosException(
                "the ticket or its session key does not use AES, and krb5.conf lacks allow_weak_crypto = true");
        }
    }

    private static bool UsesAes(byte[] token)
    {
        try
        {
            ReadOnlyMemory<byte> content = Read(token).PeekContentBytes();
            int start = Math.Min(content.Length, Read(content).PeekEncodedValue().Length + TokenIdBytes);
            AsnReader request = Read(content[start..]).ReadSequence(new(TagClass.Application, 14)).ReadSequence();
            AsnReader ticket = Field(request, 3).ReadSequence(new(TagClass.Application, 1)).ReadSequence();
            // The authenticator in field 4 is encrypted with the session key (RFC 4120, 5.5.1).
            return IsAes(Field(ticket, 3)) && IsAes(Field(request, 4));
        }
        catch (AsnContentException)
        {
            return false;
        }
    }

    private static bool IsAes(AsnReader encrypted) =>
        Field(encrypted.ReadSequence(), 0).TryReadInt32(out int type) && type is >= FirstAesType and <= LastAesType;

    private static AsnReader Read(ReadOnlyMemory<byte> encoded) => new(encoded, AsnEncodingRules.BER);

    private static AsnReader Field(AsnReader fields, int number)
    {
        while (fields.PeekTag().TagValue != number)
        {
            fields.ReadEncodedValue();
        }

        return fields.ReadSequence(new(TagClass.ContextSpecific, number));
    }

    private static bool AllowsWeakCrypto()
    {
        if (CreateContext(out nint context) != 0)
        {
            return false;
        }

        bool allows = false;
        if (GetProfile(context, out nint profile) == 0)
        {
            allows = GetBoolean(profile, "libdefaults", "allow_weak_crypto", null, 0, out int value) == 0 && value != 0;
            ReleaseProfile(profile);
        }

        FreeContext(context);
        return allows;
    }

    [LibraryImport(Library, EntryPoint = "krb5_init_context")]
    private static partial int CreateContext(out nint context);

    [LibraryImport(Library, EntryPoint = "krb5_free_context")]
    private static partial void FreeContext(nint context);

    [LibraryImport(Library, EntryPoint = "krb5_get_profile")]
    private static partial int GetProfile(nint context, out nint profile);

    [LibraryImport(Library, EntryPoint = "profile_release")]
    private static partial void ReleaseProfile(nint profile);

    [LibraryImport(Library, EntryPoint = "profile_get_boolean", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint GetBoolean(
        nint profile, string section, string name, string? subname, int fallback, out int value);
}
