using System.Text;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>
/// Objects that announce the deletion of segments whose records are still in the log, after remote storage was turned
/// off. The record that starts the deletion can be committed at any later time, also when remote storage is on again
/// and its writer has restarted. So a marked segment never counts as a copy. Calls block on the store.
/// </summary>
internal static class DiscardMarkers
{
    public static void Write(TieringContext context, StoredSegment segment) => context.Store.Objects.PutVerified(
        KeyOf(context, segment), new(Encoding.UTF8.GetBytes($"{segment.Topic}-{segment.Partition.Partition}\n")));

    /// <summary>To be asked before looking for the segment, because its marker is removed after it.</summary>
    public static bool Exists(TieringContext context, StoredSegment segment)
    {
        try
        {
            return context.Store.Objects.SizeOf(KeyOf(context, segment)) >= 0;
        }
        catch (StoreException failure) when (failure.Error is StoreError.NotFound or StoreError.Refused)
        {
            // S3 denies access to a missing object unless the user may list the bucket.
            return false;
        }
    }

    /// <summary>After the objects of the segment were deleted. Those of an inherited one stay.</summary>
    public static void Remove(TieringContext context, StoredSegment segment)
    {
        if (!InheritedSegments.Contains(segment) && Exists(context, segment))
        {
            context.Store.Objects.Delete(KeyOf(context, segment));
        }
    }

    private static string KeyOf(TieringContext context, StoredSegment segment)
    {
        StoreSettings settings = new(context.Settings.StoreClass, context.Settings.StoreOptions);
        return $"{settings.Text("key.prefix")}clusters/discarded/{segment.Id}";
    }
}
