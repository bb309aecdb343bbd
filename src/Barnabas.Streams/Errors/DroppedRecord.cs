namespace Barnabas.Streams;

/// <summary>A record that an operation has dropped. Other operations may have processed it.</summary>
/// <param name="Reason">The reason. A record that is too late for several windows is reported for each of them.</param>
/// <param name="TaskId">The task.</param>
/// <param name="Context">Topic, partition and offset of the input record.</param>
public readonly record struct DroppedRecord(DropReason Reason, TaskId TaskId, RecordContext Context);
