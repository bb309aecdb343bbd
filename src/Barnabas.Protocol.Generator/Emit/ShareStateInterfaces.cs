namespace Barnabas.Protocol.Generator;

/// <summary>
/// The five APIs of the share coordinator have one layout: a group, its topics and their partitions. Their classes
/// implement interfaces for it, so that the broker needs one mapping.
/// </summary>
internal static class ShareStateInterfaces
{
    private const int InitializeShareGroupState = 83;
    private const int ReadShareGroupStateSummary = 87;

    /// <summary>The interface of a message or one of its structs; null if it has none.</summary>
    public static string? Of(MessageSchema message, StructSchema part, CSharpTypes types)
    {
        if (message.ApiKey is < InitializeShareGroupState or > ReadShareGroupStateSummary)
        {
            return null;
        }

        bool isRequest = message.Kind == "request";
        if (part == message.Body)
        {
            return isRequest
                ? $"IShareStateRequest<{ElementOf("Topics")}>"
                : $"IShareStateResponse<{ElementOf("Results")}>";
        }

        if (Has("Partitions"))
        {
            return $"IShareStateTopic<{ElementOf("Partitions")}>";
        }

        if (Has("Partition"))
        {
            return isRequest ? "IShareStatePartition" : "IShareStatePartitionResult";
        }

        return null;

        bool Has(string name) => part.Fields.Exists(field => field.Name == name);

        string ElementOf(string name) =>
            $"{message.Name}.{types.ClassName(part.Fields.Find(field => field.Name == name).Type.Name)}";
    }
}
