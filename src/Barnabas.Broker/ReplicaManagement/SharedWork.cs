using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Runs blocking jobs on the caller's thread and on some others. The caller only waits for jobs that another thread has
/// begun, so it also finishes if those threads are busy, or do not exist as in a simulation.
/// </summary>
/// <param name="helpers">A blocking mailbox with at least <paramref name="threads"/> - 1 threads.</param>
/// <param name="threads">Including that of the caller.</param>
internal sealed class SharedWork(IMailbox helpers, int threads)
{
    public void RunAll<TJob>(IReadOnlyList<TJob> jobs, Action<TJob> run)
    {
        int taken = -1;
        int count = Math.Clamp(jobs.Count, 1, threads) - 1;
        Lock[] working = [.. Enumerable.Range(0, count).Select(static _ => new Lock())];
        foreach (Lock gate in working)
        {
            helpers.Post(new ActionItem(() => RunUnder(gate)));
        }

        RunUnder(new Lock());
        // Nothing is left to take: this waits for the last job of each helper.
        Array.ForEach(working, RunUnder);

        void RunUnder(Lock gate)
        {
            lock (gate)
            {
                while (Interlocked.Increment(ref taken) is var index && index < jobs.Count)
                {
                    run(jobs[index]);
                }
            }
        }
    }
}
