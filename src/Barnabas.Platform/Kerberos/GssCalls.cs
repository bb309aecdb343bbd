using System.Runtime.InteropServices;
using System.Text;

using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>Names, credentials and errors of the GSS-API. The caller releases the handles that it gets.</summary>
internal static unsafe class GssCalls
{
    private const uint ErrorBits = 0xFFFF_0000;
    private const int MajorStatus = 1;
    private const int MinorStatus = 2;

    /// <summary>KRB5KRB_AP_ERR_REPEAT: honest clients can send two equal authenticators.</summary>
    private const uint Replay = 0x96C7_3A22;

    /// <summary>KRB5_KDC_UNREACH, KRB5_REALM_CANT_RESOLVE and KRB5KDC_ERR_SVC_UNAVAILABLE.</summary>
    private static ReadOnlySpan<uint> KdcOutages => [0x96C7_3A9C, 0x96C7_3ADC, 0x96C7_3A1D];

    public static nint KerberosMechanism => Constant("gss_mech_krb5");

    public static void Check(uint major, uint minor)
    {
        if ((major & ErrorBits) != 0)
        {
            string detail = minor == 0 ? "" : Explain(minor, MinorStatus);
            throw new KerberosException(
                detail is "" or "Success" ? Explain(major, MajorStatus) : detail,
                isRetriable: minor == Replay || KdcOutages.Contains(minor));
        }
    }

    public static nint ImportPrincipal(string name) => Import(name, "GSS_KRB5_NT_PRINCIPAL_NAME");

    public static nint ImportService(string service, string host) =>
        Import($"{service}@{host}", "GSS_C_NT_HOSTBASED_SERVICE");

    public static string Display(nint name)
    {
        Check(GssNative.DisplayName(out uint minor, name, out GssBuffer text, 0), minor);
        return Encoding.UTF8.GetString(text.Take());
    }

    /// <param name="store">Names and values of the settings of a credential store, alternating.</param>
    public static nint Acquire(string? principal, bool initiates, string[] store)
    {
        nint mechanisms = Constant("gss_mech_set_krb5");
        nint name = principal is null ? 0 : ImportPrincipal(principal);
        nint[] strings = Array.ConvertAll(store, Marshal.StringToCoTaskMemUTF8);
        try
        {
            fixed (nint* pairs = strings)
            {
                // The count has 32 bits and is padded; all supported processors are little-endian.
                nint* set = stackalloc nint[] { store.Length / 2, (nint)pairs };
                uint major = GssNative.AcquireCredential(
                    out uint minor,
                    name,
                    uint.MaxValue,
                    mechanisms,
                    initiates ? 1 : 2,
                    store.Length == 0 ? null : set,
                    out nint credential,
                    0,
                    0);
                Check(major, minor);
                return credential;
            }
        }
        finally
        {
            Array.ForEach(strings, Marshal.FreeCoTaskMem);
            Release(ref name);
        }
    }

    public static void Release(ref nint name)
    {
        if (name != 0)
        {
            _ = GssNative.ReleaseName(out _, ref name);
        }
    }

    private static nint Import(string text, string type)
    {
        nint kind = Constant(type);
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        fixed (byte* first = bytes)
        {
            Check(GssNative.ImportName(out uint minor, new GssBuffer(first, bytes.Length), kind, out nint name), minor);
            return name;
        }
    }

    /// <summary>The value of an exported pointer. Every use of the library begins with this.</summary>
    private static nint Constant(string symbol) => NativeLibrary.TryLoad(GssNative.Library, out nint library)
        ? *(nint*)NativeLibrary.GetExport(library, symbol)
        : throw new KerberosException(
            $"the Kerberos library {GssNative.Library} is not installed (Debian: libgssapi-krb5-2, RHEL: krb5-libs)");

    private static string Explain(uint status, int kind)
    {
        uint more = 0;
        return GssNative.DisplayStatus(out _, status, kind, 0, ref more, out GssBuffer text) == 0
            ? Encoding.UTF8.GetString(text.Take())
            : "";
    }
}
