using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>Writes files for <c>fsck</c>, which may run as another user than the node.</summary>
internal static class RepairedFile
{
    public static void Write(IDisk disk, string path, byte[] content)
    {
        if (!disk.FileExists(path))
        {
            disk.CreateForOwner(path);
        }

        // Not replaced by a new file, which would belong to the user who repairs. A mixture of both contents is no
        // worse than what is there, but an empty file may be well-formed, so it is not truncated first.
        using IDiskFile file = disk.Open(path, FileOpening.ReadWrite);
        file.Write(content, 0);
        file.SetLength(content.Length);
        file.Sync();
    }
}
