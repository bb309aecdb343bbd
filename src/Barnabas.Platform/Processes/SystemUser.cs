using System.Globalization;
using System.Runtime.InteropServices;

namespace Barnabas.Platform;

/// <summary>A user of a Linux system.</summary>
public readonly partial record struct SystemUser(uint Id)
{
    // AT_FDCWD and STATX_UID.
    private const int CurrentDirectory = -100;
    private const uint UserField = 8;

    /// <summary>The effective user of this process.</summary>
    public static SystemUser Current => new(GetEffectiveUser());

    public bool IsRoot => Id == 0;

    /// <summary>Null if the user has no name, as is common in containers.</summary>
    public unsafe string? Name
    {
        get
        {
            // struct passwd has 48 bytes and begins with the name.
            nint* entry = stackalloc nint[8];
            const int TextBytes = 4096;
            byte* text = stackalloc byte[TextBytes];
            nint found;
            return FindUser(Id, entry, text, TextBytes, &found) == 0 && found != 0
                ? Marshal.PtrToStringUTF8(entry[0])
                : null;
        }
    }

    /// <summary>Null if the path does not exist or cannot be reached.</summary>
    public static unsafe SystemUser? OwnerOf(string path)
    {
        FileStatus status;
        return Libc.GetStatus(CurrentDirectory, path, 0, UserField, &status) == 0 ? new SystemUser(status.User) : null;
    }

    /// <summary>The name, or else the number. <c>chown</c> accepts both.</summary>
    public override string ToString() => Name ?? Id.ToString(CultureInfo.InvariantCulture);

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint GetEffectiveUser();

    [LibraryImport("libc", EntryPoint = "getpwuid_r")]
    private static unsafe partial int FindUser(uint id, nint* entry, byte* text, nuint size, nint* found);
}
