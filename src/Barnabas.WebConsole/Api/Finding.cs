using Barnabas.Operations;

namespace Barnabas.WebConsole;

/// <summary>A <see cref="HealthFinding"/> as the pages get it.</summary>
internal sealed record Finding(string Severity, string Subject, string Cause, string NextStep)
{
    public static Finding Of(HealthFinding finding) =>
        new(NameOf(finding.Severity), finding.Summary, finding.Cause, finding.NextStep);

    public static string NameOf(Severity severity) => severity.ToString().ToLowerInvariant();
}
