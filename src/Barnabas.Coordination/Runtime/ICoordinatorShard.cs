using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Coordination;

/// <summary>
/// The state of one partition of a coordinator's topic. A shard is created for each leadership, loaded from the log,
/// and discarded when the leadership ends. Called only on the coordinator's mailbox, but while it is loaded only on the
/// loading one: until <see cref="OnLoaded"/> it must not change anything that it shares with others.
/// </summary>
internal interface ICoordinatorShard
{
    /// <summary>The serializer for the records of its topic.</summary>
    CoordinatorRecordCodec Codec { get; }

    /// <summary>True if the shard uses records of this type. Others stay in the log and are skipped.</summary>
    bool Serves(short recordType);

    /// <summary>Applies the record at <paramref name="offset"/> of the log.</summary>
    void Replay(Offset offset, CoordinatorRecord record);

    /// <summary>
    /// Applies the current record of a batch from its bytes, if the shard can do so without the codec. False for all
    /// other records.
    /// </summary>
    bool TryReplayInPlace(in RecordReader records) => false;

    /// <summary>Stores a record of a transaction, which becomes effective when the transaction is committed.</summary>
    void ReplayTransactional(Offset offset, long producerId, CoordinatorRecord record);

    /// <summary>A producer's transaction has ended.</summary>
    void ReplayEndOfTransaction(long producerId, bool committed);

    /// <summary>The whole log was replayed. The last call on the loading mailbox.</summary>
    void OnReplayed()
    {
    }

    /// <summary>It will now get requests and may arm timers.</summary>
    void OnLoaded(CoordinatorTime now);

    /// <summary>
    /// The leadership has ended after <see cref="OnLoaded"/>: answers all waiting requests with this error and disarms
    /// all timers.
    /// </summary>
    void OnUnloaded(ErrorCode error);
}
