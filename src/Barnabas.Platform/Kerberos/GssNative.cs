using System.Runtime.InteropServices;

namespace Barnabas.Platform;

/// <summary>
/// The GSS-API of MIT Kerberos (RFC 2744). Loaded at the first call, so only nodes with GSSAPI need it. .NET's own
/// binding is not used, because it takes one keytab for the whole process, and only from the environment.
/// </summary>
internal static unsafe partial class GssNative
{
    public const string Library = "libgssapi_krb5.so.2";

    [LibraryImport(Library, EntryPoint = "gss_import_name")]
    public static partial uint ImportName(out uint minor, in GssBuffer text, nint type, out nint name);

    [LibraryImport(Library, EntryPoint = "gss_canonicalize_name")]
    public static partial uint CanonicalizeName(out uint minor, nint name, nint mechanism, out nint canonical);

    [LibraryImport(Library, EntryPoint = "gss_display_name")]
    public static partial uint DisplayName(out uint minor, nint name, out GssBuffer text, nint type);

    [LibraryImport(Library, EntryPoint = "gss_release_name")]
    public static partial uint ReleaseName(out uint minor, ref nint name);

    /// <param name="store">gss_key_value_set_desc: a count, and a pointer to pairs of strings.</param>
    [LibraryImport(Library, EntryPoint = "gss_acquire_cred_from")]
    public static partial uint AcquireCredential(
        out uint minor,
        nint name,
        uint seconds,
        nint mechanisms,
        int usage,
        nint* store,
        out nint credential,
        nint actualMechanisms,
        nint actualSeconds);

    [LibraryImport(Library, EntryPoint = "gss_release_cred")]
    public static partial uint ReleaseCredential(out uint minor, ref nint credential);

    [LibraryImport(Library, EntryPoint = "gss_init_sec_context")]
    public static partial uint Initiate(
        out uint minor,
        nint credential,
        ref nint context,
        nint target,
        nint mechanism,
        uint flags,
        uint seconds,
        nint bindings,
        in GssBuffer input,
        nint actualMechanism,
        out GssBuffer output,
        nint actualFlags,
        nint actualSeconds);

    [LibraryImport(Library, EntryPoint = "gss_accept_sec_context")]
    public static partial uint Accept(
        out uint minor,
        ref nint context,
        nint credential,
        in GssBuffer input,
        nint bindings,
        ref nint source,
        nint mechanism,
        out GssBuffer output,
        nint flags,
        nint seconds,
        nint delegated);

    [LibraryImport(Library, EntryPoint = "gss_delete_sec_context")]
    public static partial uint DeleteContext(out uint minor, ref nint context, nint output);

    [LibraryImport(Library, EntryPoint = "gss_wrap")]
    public static partial uint Wrap(
        out uint minor, nint context, int encrypts, uint quality, in GssBuffer input, nint state, out GssBuffer output);

    [LibraryImport(Library, EntryPoint = "gss_unwrap")]
    public static partial uint Unwrap(
        out uint minor, nint context, in GssBuffer input, out GssBuffer output, nint state, nint quality);

    [LibraryImport(Library, EntryPoint = "gss_display_status")]
    public static partial uint DisplayStatus(
        out uint minor, uint status, int kind, nint mechanism, ref uint more, out GssBuffer text);

    [LibraryImport(Library, EntryPoint = "gss_release_buffer")]
    public static partial uint ReleaseBuffer(out uint minor, ref GssBuffer buffer);

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SetEnvironment(string name, string value, int replaces);
}
