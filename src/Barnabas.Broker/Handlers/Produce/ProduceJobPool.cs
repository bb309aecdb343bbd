using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Broker;

/// <summary>The produce jobs of one reactor that are not in use, and what it may still expand in this turn.</summary>
internal sealed class ProduceJobPool
{
    /// <summary>
    /// What the compressed batches of a connection may expand to in one turn. Checking more takes a reactor longer than
    /// a few milliseconds.
    /// </summary>
    public const int ExpandedBytesOfTurnMax = 4 << 20;

    private const int PooledMax = 1024;

    private readonly Stack<ProduceJob> _free = new();
    private readonly ExpansionBudget _budget = new();
    private Connection? _connection;
    private MonotonicTime _turn;

    public ProduceJob Rent() => _free.TryPop(out ProduceJob? job) ? job : new ProduceJob(this);

    public void Return(ProduceJob job)
    {
        if (_free.Count < PooledMax)
        {
            _free.Push(job);
        }
    }

    /// <summary>All requests of a connection that are handled in one turn share a budget.</summary>
    public ExpansionBudget BudgetOf(Connection connection, MonotonicTime turn)
    {
        if (!ReferenceEquals(_connection, connection) || _turn != turn)
        {
            (_connection, _turn) = (connection, turn);
            _budget.Begin(ExpandedBytesOfTurnMax);
        }

        return _budget;
    }
}
