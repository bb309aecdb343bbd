using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>For rules of requests whose items are allowed or denied one by one.</summary>
internal static class DeniedItems
{
    /// <summary>
    /// Removes the items that have an error from a request. Returns the response if none remains; otherwise null, and
    /// the errors are added to the response of the handler.
    /// </summary>
    /// <param name="refuse">Adds the result of a removed item to a response.</param>
    public static IApiMessage? Refuse<TItem, TResponse>(
        Request request, List<TItem> items, Func<TItem, ErrorCode> errorOf, Action<TResponse, TItem, short> refuse)
        where TResponse : class, IApiMessage, new()
    {
        List<(TItem Item, short Error)> denied = Take(items, errorOf);
        if (denied.Count == 0)
        {
            return null;
        }

        if (items.Count > 0)
        {
            request.Amend<TResponse>(AddErrors);
            return null;
        }

        TResponse refusal = new();
        AddErrors(refusal);
        return refusal;

        void AddErrors(TResponse response) => denied.ForEach(item => refuse(response, item.Item, item.Error));
    }

    /// <summary>Removes the items that have an error, and returns them with it.</summary>
    public static List<(TItem Item, short Error)> Take<TItem>(List<TItem> items, Func<TItem, ErrorCode> errorOf)
    {
        List<(TItem Item, short Error)> denied = [];
        items.RemoveAll(item =>
        {
            ErrorCode error = errorOf(item);
            if (error != ErrorCode.None)
            {
                denied.Add((item, (short)error));
            }

            return error != ErrorCode.None;
        });
        return denied;
    }

    /// <summary>None if the operation is allowed.</summary>
    public static ErrorCode ErrorOf(this Request request, Permission permission, string name) =>
        request.Allows(permission, name) ? ErrorCode.None : permission.Error;

    /// <summary>
    /// None if the operation on a topic is allowed. An id that this node does not know is refused here: its topic could
    /// appear before the handler looks for it, and would then be used without a check.
    /// </summary>
    /// <param name="id">Null if the request names topics by their names.</param>
    public static ErrorCode ErrorOfTopic(this Request request, AccessOperation operation, string name, Uuid? id)
    {
        if (id is null)
        {
            return request.ErrorOf(Permission.Topic(operation), name);
        }

        return request.Authorizer!.Image.Topics.TryGet(id.Value, out TopicImage? topic)
            ? request.ErrorOf(Permission.Topic(operation), topic.Name)
            : ErrorCode.UnknownTopicId;
    }

    /// <summary>Apache Kafka's text for an error of authorization; null for other errors.</summary>
    public static string? MessageOf(short error) => (ErrorCode)error switch
    {
        ErrorCode.TopicAuthorizationFailed => "Topic authorization failed.",
        ErrorCode.GroupAuthorizationFailed => "Group authorization failed.",
        ErrorCode.ClusterAuthorizationFailed => "Cluster authorization failed.",
        _ => null,
    };
}
