namespace Barnabas.Operations;

/// <summary>A log directory whose replicas hand over to others, because it cannot be written.</summary>
/// <param name="Reason">In the broker's words. It may name another directory, such as that of the metadata log.</param>
public sealed record UnwritableDirectory(string Path, string Reason, WriteFault Fault)
{
    /// <summary>Only a test has failed; the broker still uses the directory.</summary>
    internal bool IsFromTest { get; init; }
}
