using Barnabas.Client;

namespace Barnabas.WebConsole;

/// <summary>For details that a page can do without until its next poll.</summary>
internal static class Optional
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(300);

    /// <summary>Null if the result takes too long, or the cluster refuses it.</summary>
    public static async Task<T?> IfQuickAsync<T>(this Task<T> task)
        where T : class
    {
        try
        {
            return await task.WaitAsync(WaitMax);
        }
        catch (Exception failure) when (failure is TimeoutException or KafkaException)
        {
            return null;
        }
    }
}
