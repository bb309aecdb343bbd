using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>Translates between operations and the messages of one API of the share coordinator.</summary>
internal abstract class ShareStateApi<TRequest, TResponse>
    where TRequest : class, IApiMessage, new()
    where TResponse : class, IApiMessage, IMessage<TResponse>, new()
{
    public abstract ShareStateOperationKind Kind { get; }

    /// <summary>Empty if the request has no group id or a topic without partitions; so is then the response.</summary>
    public abstract ShareStateEntry[] EntriesOf(TRequest request);

    public abstract TResponse ResponseOf(IEnumerable<SharePartitionResult> results);

    /// <summary>See <see cref="ShareStateSender"/>.</summary>
    public void Send(
        InterBrokerChannels channels,
        BrokerId broker,
        IReadOnlyList<ShareStateEntry> entries,
        Action<IEnumerable<SharePartitionResult>?> reply) =>
        channels.Send(broker, RequestOf(entries), new Receiver(this, reply));

    /// <param name="entries">At least one, and all of the same group.</param>
    protected abstract TRequest RequestOf(IReadOnlyList<ShareStateEntry> entries);

    protected abstract IEnumerable<SharePartitionResult> ResultsOf(TResponse response);

    private sealed class Receiver(
        ShareStateApi<TRequest, TResponse> api, Action<IEnumerable<SharePartitionResult>?> reply) : IReplyTo<TResponse?>
    {
        public void Reply(TResponse? response) => reply(response is null ? null : api.ResultsOf(response));
    }
}
