using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Tiering;

namespace Barnabas.Cli;

/// <summary>Prints what a backup restores, and up to when.</summary>
internal static class RestorePrinter
{
    public static void Print(RestorePlan plan, TextWriter output)
    {
        SavedBroker source = plan.Source;
        string secrets = source is { SecretCount: > 0, Secrets.IsEmpty: true } ? " (not saved)" : "";
        output.WriteLine($"Metadata: up to {Time(source.TimeMs)}");
        output.WriteLine(
            $"ACLs: {plan.All<AccessControlEntryRecord>().Count()}, quotas: {plan.All<ClientQuotaRecord>().Count()}, "
            + $"secrets: {source.SecretCount}{secrets}");
        output.WriteLine($"Brokers: {string.Join(", ", plan.Brokers)}");
        output.WriteLine("Only records that were committed (below the high watermark) count for the times below.");
        foreach (RestoredLog log in plan.Logs.Where(static log => RestorePlan.NeedsRecordsOf(log.Topic))
            .OrderBy(static log => log.Topic, StringComparer.Ordinal))
        {
            SavedLog saved = log.Saved;
            output.WriteLine(
                $"{log.Partition}: start {saved.Start}, end {saved.End}, {log.DownloadBytes} bytes to download, "
                + (saved.Remote.Count > 0 ? $"{saved.Remote.Count} remote segments, " : "")
                + (log.ExpiredSegments > 0 ? $"{log.ExpiredSegments} remote segments DELETED since, " : "")
                + (log.MissingSegments.Count > 0 ? $"{log.MissingSegments.Count} remote segments MISSING, " : "")
                + (saved.MissingChunks > 0 ? $"{saved.MissingChunks} objects of the backup MISSING, " : "")
                + (FindGapEnd(log) is { } end ? $"records MISSING below offset {end}, " : "")
                + (saved.CompleteAtMs > 0 ? $"up to {Time(saved.CompleteAtMs)}" : "INCOMPLETE: never fully saved"));
        }
    }

    public static void Warn(IEnumerable<string> warnings, TextWriter output)
    {
        foreach (string warning in warnings)
        {
            output.WriteEscapedLine($"warning: {warning}");
        }
    }

    private static Offset? FindGapEnd(RestoredLog log) =>
        log.Saved.FindHoles().Select(static hole => (Offset?)hole.End).Append(log.GapEnd).Max();

    private static string Time(long milliseconds) => $"{DateTimeOffset.FromUnixTimeMilliseconds(milliseconds):s}Z";
}
