using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>A request that is sent in the name of many users.</summary>
/// <param name="Make">The request in a version.</param>
internal sealed record ApiCase(string Name, Func<short, IApiMessage> Make)
{
    private static readonly ConcurrentDictionary<Type, PropertyInfo[]> Parts = new();

    /// <summary>What reveals a resource.</summary>
    private static readonly string[] Names = ["Name", "Topic", "TopicName", "GroupId", "TransactionalId", "TopicId"];

    /// <summary>Lists that authorization can shorten. Of others only errors count, and being empty.</summary>
    private static readonly string[] Filtered = ["Topics", "Groups", "TransactionStates", "Responses"];

    public bool IsForController { get; init; }

    public short FirstVersion { get; init; }

    public short LastVersion { get; init; } = short.MaxValue;

    /// <summary>Restores what an allowed request has changed; null if there is no need.</summary>
    public Action? Prepare { get; init; }

    public ApiKey Api { get; } = Make(0).ApiKey;

    /// <summary>The versions of this case that the node serves.</summary>
    public short[] VersionsOf(AclCluster cluster) =>
    [
        .. cluster.As(AclCluster.Nobody, IsForController).Ask<ApiVersionsResponse>(new ApiVersionsRequest(), 0).ApiKeys
            .Where(api => api.ApiKey == (short)Api)
            .SelectMany(static api => Enumerable.Range(api.MinVersion, api.MaxVersion - api.MinVersion + 1))
            .Select(static version => (short)version)
            .Where(version => version >= FirstVersion && version <= LastVersion && ApiKeys.Get(Api).Supports(version)),
    ];

    /// <summary>What authorization can change in the response: errors, names, authorized operations.</summary>
    public string Ask(AclCluster cluster, string user, short version)
    {
        Prepare?.Invoke();
        RawConnection connection = cluster.As(user, IsForController);
        connection.Send(Wire.Frame(Make(version), version));
        if (connection.Receive() is not { } reply)
        {
            connection.Dispose();
            return "(closed)";
        }

        var response = (IApiMessage)Activator.CreateInstance(
            typeof(ApiMessages).Assembly.GetType($"Barnabas.Protocol.{Api}Response")!)!;
        KafkaReader reader = new(reply.AsSpan(sizeof(int)));
        if (ApiKeys.Get(Api).ResponseHeaderVersion(version) >= 1)
        {
            reader.SkipTaggedFields();
        }

        response.Read(ref reader, version);
        Assert.False(reader.Failed);
        return Summary(response, withNames: true);
    }

    private static string Summary(object message, bool withNames) => string.Join(' ', Parts
        .GetOrAdd(message.GetType(), static type => type.GetProperties(BindingFlags.Public | BindingFlags.Instance))
        .Select(part => Summary(part.Name, part.GetValue(message), withNames))
        .Where(static text => text.Length > 0));

    private static string Summary(string name, object? value, bool withNames) => value switch
    {
        short error when error != 0 && name.EndsWith("ErrorCode", StringComparison.Ordinal) => $"{(ErrorCode)error}",
        int bits when bits != int.MinValue && name.EndsWith("AuthorizedOperations", StringComparison.Ordinal) =>
            $"operations={bits:x}",
        string { Length: > 0 } text when withNames && Names.Contains(name) => text,
        Uuid { IsZero: false } when withNames && Names.Contains(name) => "id",
        ReadOnlyMemory<byte> { IsEmpty: false } when name == "Records" => "records",
        IList { Count: > 0 } list when list[0]!.GetType().Namespace == "Barnabas.Protocol"
            && name != "UnknownTaggedFields" =>
            $"{name}[{string.Join(", ", list.Cast<object>()
                .Select(item => Summary(item, withNames && Filtered.Contains(name)))
                .Where(static text => text.Length > 0)
                .Order(StringComparer.Ordinal))}]",
        _ => "",
    };
}
