using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// The values that one setting may have: that of a request without a successful response, which may take effect at any
/// time but only once, or that of an acknowledged one unless another was sent and acknowledged after it. So repeating a
/// setting does not hide that the cluster has lost it.
/// </summary>
internal sealed class SettingLedger(string name, SimulatedWorld world, Findings findings)
{
    /// <summary>Some node has applied a change this long after its acknowledgement.</summary>
    private static readonly TimeSpan AppliesWithin = TimeSpan.FromSeconds(1);

    private readonly List<Change> _possible = [];
    private MonotonicTime? _acknowledgedAt;

    /// <summary>Returns what to call when the request is acknowledged.</summary>
    public Action OnSent(string value)
    {
        Change change = new(value, world.Now);
        _possible.Add(change);
        return () =>
        {
            _acknowledgedAt = change.AppliedBy = world.Now;
            _possible.RemoveAll(other => other.AppliedBy < change.SentAt);
        };
    }

    /// <param name="value">The value in the newest metadata of a cluster without faults.</param>
    public void Check(string? value)
    {
        if (_acknowledgedAt is not { } at || world.Now < at + AppliesWithin)
        {
            return;
        }

        List<Change> causes = _possible.FindAll(change => change.Value == value);
        findings.Require(causes.Count > 0, $"{name} is '{value}', although another value was acknowledged since");
        if (causes is [var only])
        {
            only.AppliedBy ??= world.Now;
        }
    }

    private sealed class Change(string value, MonotonicTime sentAt)
    {
        public string Value => value;

        public MonotonicTime SentAt => sentAt;

        /// <summary>Null while it may still take effect.</summary>
        public MonotonicTime? AppliedBy { get; set; }
    }
}
