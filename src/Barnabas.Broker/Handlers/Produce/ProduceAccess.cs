using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>What is required to produce.</summary>
internal static class ProduceAccess
{
    private static readonly Permission Write = Permission.Topic(AccessOperation.Write);
    private static readonly Permission Transact = Permission.TransactionalId(AccessOperation.Write);

    public static AccessRule Rule { get; } = AccessRule.InHandler(Write, Transact);

    /// <summary>None if the client may write to the topic.</summary>
    /// <param name="id">Null if the name is known.</param>
    public static ErrorCode ErrorOfTopic(Request request, ReadOnlySpan<byte> name, Uuid? id) =>
        id is not null ? request.ErrorOfTopic(AccessOperation.Write, string.Empty, id)
        : request.Allows(Write, name) ? ErrorCode.None
        : Write.Error;

    public static bool MayTransact(Request request, scoped in ProduceRequestReader reader) =>
        reader.HasTransactionalId && request.Allows(Transact, reader.TransactionalId);
}
