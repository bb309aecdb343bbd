using System.Runtime.ExceptionServices;

namespace Barnabas.Client;

/// <summary>
/// Delivery reports that have not been passed to their callers yet, in the order in which their records completed.
/// Reports are added under the producer's lock and passed on by one thread at a time, so that the callbacks of a
/// partition run in record order.
/// </summary>
/// <param name="failed">Called for a failed record whose caller has stopped waiting; null for nothing.</param>
internal sealed class DeliveryReports(Action<DeliveryFailure>? failed = null)
{
    private List<(Delivery Delivery, DeliveryReport Report)> _due = [];
    private List<(Delivery Delivery, DeliveryReport Report)> _dispatching = [];
    private bool _isDispatching;

    /// <summary>True if all reports have been passed on. Call it under the lock.</summary>
    public bool IsEmpty => !_isDispatching && _due.Count == 0;

    public void Add(Delivery delivery, in DeliveryReport report) => _due.Add((delivery, report));

    /// <summary>
    /// Passes the reports to their callers, outside the lock. Returns immediately if another thread is already doing
    /// so; that thread then also handles the new reports.
    /// </summary>
    public void Dispatch(Lock gate)
    {
        ExceptionDispatchInfo? thrown = null;
        for (bool isDispatcher = false; TryTake(gate, isDispatcher); isDispatcher = true)
        {
            foreach ((Delivery delivery, DeliveryReport report) in _dispatching)
            {
                try
                {
                    if (!delivery.Complete(report) && !report.IsDelivered)
                    {
                        failed?.Invoke(new DeliveryFailure(report.Metadata.Partition, 1, report.Error));
                    }
                }
                catch (Exception error)
                {
                    // Callbacks must not throw. If one does, the remaining reports are still passed on.
                    thrown ??= ExceptionDispatchInfo.Capture(error);
                }
            }

            _dispatching.Clear();
        }

        thrown?.Throw();
    }

    private bool TryTake(Lock gate, bool isDispatcher)
    {
        lock (gate)
        {
            if (_isDispatching && !isDispatcher)
            {
                return false;
            }

            _isDispatching = _due.Count > 0;
            (_due, _dispatching) = _isDispatching ? (_dispatching, _due) : (_due, _dispatching);
            return _isDispatching;
        }
    }
}
