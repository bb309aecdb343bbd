using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// A reference-counted file, used by its segment and by responses that are being sent from it. It is closed when the
/// last user releases it, so that deletion and truncation never affect a reader. Thread-safe.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SharedDiskFile(IDiskFile file)
{
    private int _users = 1;

    public IDiskFile File { get; } = file;

    /// <summary>Adds a reference; false if the file has already been closed.</summary>
    public bool TryAcquire()
    {
        int users = Volatile.Read(ref _users);
        while (users > 0)
        {
            int seen = Interlocked.CompareExchange(ref _users, users + 1, users);
            if (seen == users)
            {
                return true;
            }

            users = seen;
        }

        return false;
    }

    /// <summary>Removes a reference; the last one closes the file.</summary>
    public void Release()
    {
        int users = Interlocked.Decrement(ref _users);
        Invariant.That(users >= 0);
        if (users == 0)
        {
            File.Dispose();
        }
    }
}
