namespace Barnabas.Tiering;

/// <summary>
/// Uses whichever copy of some records works. Apache Kafka's directory store can report a second upload as finished
/// although it has not written the records.
/// </summary>
public static class RemoteCopies
{
    /// <summary>Passes over missing and damaged copies. If all are, it throws the failure of the first.</summary>
    /// <returns>Null if there is no copy.</returns>
    public static TResult? UseAny<TCopy, TResult>(IEnumerable<TCopy> copies, Func<TCopy, TResult> use)
        where TResult : class
    {
        StoreException? first = null;
        foreach (TCopy copy in copies)
        {
            try
            {
                return use(copy);
            }
            catch (StoreException failure) when (failure.Error is StoreError.NotFound or StoreError.Damaged)
            {
                first ??= failure;
            }
        }

        return first is null ? null : throw first;
    }
}
