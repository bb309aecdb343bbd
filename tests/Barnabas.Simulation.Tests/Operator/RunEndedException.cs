namespace Barnabas.Simulation.Tests;

/// <summary>Ends a run at its first finding.</summary>
internal sealed class RunEndedException : Exception;
