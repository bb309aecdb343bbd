using System.Globalization;
using System.Text;

using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The last epoch in which this replica became the leader with uncommitted records of an earlier epoch. It may commit
/// them without writing a record of its own. When logs are compared after a crash, only this file shows that they
/// supersede what a leader in between has written at the same offsets.
/// </summary>
/// <remarks>
/// Text: <c>epoch lastRecordEpoch logEndOffset</c> and a line break. The file counts only while the log has that end,
/// so it is never removed. Apache Kafka ignores it.
/// </remarks>
internal static class LedEpochFile
{
    public const string Name = ".barnabas-led-epoch";

    public static void Write(IDisk disk, string directory, LeaderEpoch epoch, LeaderEpoch last, Offset end, bool sync)
    {
        byte[] text = Encoding.UTF8.GetBytes(
            string.Create(CultureInfo.InvariantCulture, $"{epoch.Value} {Position(last, end)}"));
        if (sync)
        {
            AtomicFile.Write(disk, directory, Name, text);
        }
        else
        {
            // In place, because ext4 writes a file out when it is renamed over another, and a start after a kill may
            // do this for every partition. The text only gets shorter if the old one no longer counts.
            using IDiskFile file = disk.Open($"{directory}/{Name}", FileOpening.CreateOrKeep);
            file.Write(text, 0);
            if (file.Length > text.Length)
            {
                file.SetLength(text.Length);
            }
        }
    }

    /// <summary>Null if there is no file, or if the log has changed since.</summary>
    public static LeaderEpoch? Read(IDisk disk, string directory, LeaderEpoch last, Offset end) =>
        Encoding.UTF8.GetString(AtomicFile.TryRead(disk, $"{directory}/{Name}") ?? []).Split(' ', 2)
            is [string epoch, string position]
        && position == Position(last, end)
        && int.TryParse(epoch, NumberStyles.None, CultureInfo.InvariantCulture, out int value)
            ? new LeaderEpoch(value)
            : null;

    private static string Position(LeaderEpoch last, Offset end) =>
        string.Create(CultureInfo.InvariantCulture, $"{last.Value} {end.Value}\n");
}
