using Barnabas.Kernel;

namespace Barnabas.Simulation;

/// <summary>
/// A mailbox of a simulated node. It uses the same <see cref="WorkQueue"/> and <see cref="TimerWheel"/> as the real
/// one; only the scheduling is different.
/// </summary>
internal class SimulatedMailbox : IMailbox
{
    private readonly WorkQueue _queue = new();
    private readonly TimerWheel _wheel;
    private readonly Action _turn;
    private readonly bool _isBlocking;
    private SimulatedEvent? _planned;
    private MonotonicTime _blockedUntil;
    private IMailbox? _visitor;

    public SimulatedMailbox(SimulatedLife life, SimulatedTime time, string name, bool isBlocking)
    {
        Life = life;
        World = life.Node.World;
        Time = time;
        Name = name;
        Now = time.Monotonic;
        _isBlocking = isBlocking;
        _wheel = new TimerWheel(Now);
        _turn = () => RunTurn(static () => { });
    }

    public string Name { get; }

    public bool IsCurrent
    {
        get
        {
            IMailbox? running = World.Current;
            while (running is not null && !ReferenceEquals(running, this))
            {
                running = (running as SimulatedMailbox)?._visitor;
            }

            return running is not null;
        }
    }

    public MonotonicTime Now { get; private set; }

    public SimulatedWorld World { get; }

    /// <summary>True if other mailboxes can run a turn of this one.</summary>
    protected virtual bool TakesVisitors => !_isBlocking;

    protected bool IsBlocked => World.Now < _blockedUntil;

    protected SimulatedLife Life { get; }

    protected SimulatedTime Time { get; }

    public void Post(WorkItem item)
    {
        if (_queue.Post(item))
        {
            TimeSpan io = _isBlocking ? Life.Node.BlockingDelayMax : TimeSpan.Zero;
            TimeSpan delay = World.DrawPostDelay() + World.Random.Between(TimeSpan.Zero, io);
            World.Trace.Record(SimulatedTraceKind.Post, Life.Node.Index, delay.Ticks);
            PlanTurn(delay);
        }
    }

    public void Arm(TimerItem timer, TimeSpan delay)
    {
        Invariant.That(IsCurrent, "timers are armed on their mailbox");
        _wheel.Arm(timer, Now + delay);
    }

    public void Disarm(TimerItem timer)
    {
        Invariant.That(IsCurrent, "timers are disarmed on their mailbox");
        _wheel.Disarm(timer);
    }

    /// <summary>No turn begins for some time.</summary>
    public void Block(TimeSpan time)
    {
        _blockedUntil = World.Now + time;
        if (_planned is not null)
        {
            CancelTurn();
            PlanTurn(time);
        }
    }

    public bool TryEnter()
    {
        // Busy every other time, so that both ways are taken.
        if (!TakesVisitors || IsCurrent || !_queue.IsEmpty || IsBlocked || World.Random.OneIn(2))
        {
            return false;
        }

        _visitor = World.Current;
        World.Current = this;
        Now = Time.Monotonic;
        return true;
    }

    public void Leave()
    {
        World.Current = _visitor;
        _visitor = null;
        PlanNextTurn();
    }

    /// <summary>
    /// Runs one turn: due timers, posted items, then <paramref name="rest"/>, all with the same value of Now.
    /// </summary>
    protected void RunTurn(Action rest)
    {
        IMailbox? before = World.Current;
        Invariant.That(before is null, "no turn runs inside another");
        World.Current = this;
        Now = Time.Monotonic;
        CancelTurn();
        try
        {
            _wheel.Advance(Now);
            _queue.Drain();
            rest();
            EndTurn();
        }
        finally
        {
            World.Current = null;
            PlanNextTurn();
        }
    }

    protected virtual void EndTurn()
    {
    }

    private void PlanNextTurn()
    {
        if (!_queue.IsEmpty)
        {
            PlanTurn(World.DrawPostDelay());
        }
        else if (_wheel.NextDeadline() is var deadline && deadline < MonotonicTime.Never)
        {
            TimeSpan untilDue = deadline - Now;
            PlanTurn((untilDue > TimeSpan.Zero ? untilDue : TimeSpan.Zero) + World.DrawPostDelay());
        }
    }

    private void PlanTurn(TimeSpan delay)
    {
        delay = World.Now + delay < _blockedUntil ? _blockedUntil - World.Now : delay;
        if (_planned is not null && _planned.At <= World.Now.Ticks + delay.Ticks)
        {
            return;
        }

        CancelTurn();
        _planned = World.Plan(delay, Life, _turn);
    }

    private void CancelTurn()
    {
        if (_planned is not null)
        {
            World.Cancel(_planned);
            _planned = null;
        }
    }
}
