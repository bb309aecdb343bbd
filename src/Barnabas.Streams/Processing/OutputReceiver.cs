namespace Barnabas.Streams;

/// <summary>Takes the output records of a task.</summary>
/// <param name="record">
/// Its key and value can be in memory that the task uses again: see <see cref="OutputRecord.Kept"/>.
/// </param>
internal delegate void OutputReceiver(in OutputRecord record);
