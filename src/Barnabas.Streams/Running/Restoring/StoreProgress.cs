using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>The progress of restoring a store from its changelog.</summary>
/// <param name="Store">The name of the store.</param>
/// <param name="Task">The task of the store.</param>
/// <param name="Changelog">The changelog partition; for a global store, a partition of its topic.</param>
/// <param name="StartOffset">The offset at which the restore started: 0, or the offset of the content on disk.</param>
/// <param name="EndOffset">
/// The end offset of the changelog when the restore started; null for a standby task, which never completes.
/// </param>
/// <param name="Offset">
/// The current offset. At the end it is equal to or greater than <paramref name="EndOffset"/>.
/// </param>
public readonly record struct StoreProgress(
    string Store, TaskId Task, TopicPartition Changelog, long StartOffset, long? EndOffset, long Offset)
{
    /// <summary>Whether the store is restored.</summary>
    public bool IsComplete => Offset >= EndOffset;
}
