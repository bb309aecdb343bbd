using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Empty files in the folder of the metadata log that keep a doubt about it across restarts, until this node has caught
/// up with a leader. Apache Kafka ignores them. Blocks.
/// </summary>
internal sealed class DoubtMarkers(IDisk disk, string directory)
{
    private readonly string _catchingUp = $"{directory}/barnabas-catching-up";
    private readonly string _contradicted = $"{directory}/barnabas-contradicted";

    /// <summary>The log began empty or has lost records. Once it has fetched some, nothing else shows that.</summary>
    public bool IsCatchingUp => disk.FileExists(_catchingUp);

    /// <summary>A leader has contradicted the log. Its later snapshots may no longer show that.</summary>
    public bool WasContradicted => disk.FileExists(_contradicted);

    public void MarkCatchingUp() => Create(_catchingUp);

    public void MarkContradicted() => Create(_contradicted);

    /// <summary>A leader has shown the applied record, so its snapshots continue this log.</summary>
    public void ClearContradicted()
    {
        if (WasContradicted)
        {
            disk.DeleteFile(_contradicted);
            disk.SyncDirectory(directory);
        }
    }

    public void Clear()
    {
        if (IsCatchingUp || WasContradicted)
        {
            disk.DeleteFile(_catchingUp);
            disk.DeleteFile(_contradicted);
            disk.SyncDirectory(directory);
        }
    }

    private void Create(string path)
    {
        using (IDiskFile file = disk.Open(path, FileOpening.CreateOrKeep))
        {
            file.Sync();
        }

        disk.SyncDirectory(directory);
    }
}
