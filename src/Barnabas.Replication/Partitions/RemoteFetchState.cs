namespace Barnabas.Replication;

/// <summary>How far a read from remote storage has come.</summary>
public enum RemoteFetchState : byte
{
    /// <summary>The records are local.</summary>
    None,

    /// <summary>Not started, because of the quota or too many other reads.</summary>
    Deferred,

    Loading,

    Complete,
}
