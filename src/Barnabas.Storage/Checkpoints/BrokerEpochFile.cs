using System.Globalization;
using System.Text;

using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The broker epoch of the running process. It distinguishes a kill, after which the page cache has everything that was
/// written, from a reboot. It cannot detect that a volume was rolled back, so it replaces the clean-shutdown marker
/// (KIP-966) only where no other replica could have more. Apache Kafka ignores this file; after it has used the
/// directory, the epoch is outdated, and the controller does not accept it.
/// </summary>
/// <remarks>Text: <c>1 bootId epoch</c>.</remarks>
internal static class BrokerEpochFile
{
    public const string Name = ".barnabas-broker-epoch";

    /// <summary>-1 if there is none, or if the machine was rebooted since.</summary>
    public static long Read(IDisk disk, string directory)
    {
        string[] words = Encoding.UTF8.GetString(AtomicFile.TryRead(disk, $"{directory}/{Name}") ?? []).Split(' ');
        return words is ["1", { Length: > 0 } bootId, string epoch]
            && bootId == disk.BootId
            && long.TryParse(epoch, NumberStyles.None, CultureInfo.InvariantCulture, out long value)
                ? value
                : -1;
    }

    /// <summary>Does not sync, because the file is only valid until the next boot.</summary>
    public static void Write(IDisk disk, string directory, long epoch)
    {
        byte[] text = Encoding.UTF8.GetBytes(
            string.Create(CultureInfo.InvariantCulture, $"1 {disk.BootId} {epoch}"));
        try
        {
            AtomicFile.Prepare(disk, directory, Name, text);
            AtomicFile.PutInPlace(disk, directory, Name);
        }
        catch (DiskException full) when (full.Error == DiskError.NoSpace && disk.FileExists($"{directory}/{Name}"))
        {
            // The previous file has its block already. A kill in between at worst leaves a text that proves nothing.
            using IDiskFile file = disk.Open($"{directory}/{Name}", FileOpening.ReadWrite);
            file.Write(text, 0);
            file.SetLength(text.Length);
        }
    }
}
