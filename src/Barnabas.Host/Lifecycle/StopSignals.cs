using System.Runtime.InteropServices;

namespace Barnabas.Host;

/// <summary>
/// Handles signals: the first SIGTERM or SIGINT requests a clean shutdown. Further SIGTERMs are ignored, as by the JVM,
/// because <c>timeout</c> and supervisors send it to the process and to its group. A second SIGINT ends the process
/// immediately. SIGHUP is ignored, so that a node continues when its terminal is closed.
/// </summary>
internal sealed class StopSignals : IDisposable
{
    private readonly TaskCompletionSource<PosixSignal> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<PosixSignalRegistration> _registrations = [];
    private readonly Action<int> _endNow;
    private int _interrupts;

    /// <param name="endNow">Ends the process with an exit code; replaced in tests.</param>
    public StopSignals(Action<int> endNow)
    {
        _endNow = endNow;
        Register(PosixSignal.SIGTERM, OnStop);
        Register(PosixSignal.SIGINT, OnStop);
        Register(PosixSignal.SIGHUP, _ => { });
        if (OperatingSystem.IsWindows())
        {
            // Ctrl+Break, the only event that a supervisor can send to one group of processes.
            Register(PosixSignal.SIGQUIT, OnStop);
        }
    }

    /// <summary>Completes at the first signal.</summary>
    public Task<PosixSignal> Requested => _first.Task;

    public void Dispose()
    {
        foreach (PosixSignalRegistration registration in _registrations)
        {
            registration.Dispose();
        }
    }

    internal void OnStop(PosixSignal signal)
    {
        _first.TrySetResult(signal);
        if (signal == PosixSignal.SIGINT && Interlocked.Increment(ref _interrupts) > 1)
        {
            _endNow(ExitCodes.Interrupted);
        }
    }

    private void Register(PosixSignal signal, Action<PosixSignal> act) =>
        _registrations.Add(PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            act(context.Signal);
        }));
}
