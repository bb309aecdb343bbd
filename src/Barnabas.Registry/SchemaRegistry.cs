using Barnabas.Broker;
using Barnabas.Kernel;

namespace Barnabas.Registry;

/// <summary>The schema registry of one broker. It runs until its node ends. Thread-safe.</summary>
public sealed class SchemaRegistry
{
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(1);

    private readonly IMailbox _mailbox;
    private readonly TimeProvider _time;
    private readonly SchemasTopic _topic;
    private readonly TopicReader _reader;
    private readonly TopicWriter _writer;
    private readonly Action<string> _warn;

    /// <param name="audit">Gets a line for each change.</param>
    public SchemaRegistry(ClusterGateway cluster, Action<string> audit, Action<string> warn)
    {
        (_mailbox, _time, _warn) = (cluster.Mailbox, cluster.Seams.Time, warn);
        Logins = cluster.Logins;
        _topic = new SchemasTopic(cluster);
        _reader = new TopicReader(cluster, _topic, warn);
        _writer = new TopicWriter(cluster, _topic, _reader, audit);
        Validator = new RecordValidator(cluster, _reader, warn);
        _mailbox.Post(new ActionItem(Refresh));
    }

    public GatewayLogins Logins { get; }

    internal RecordValidator Validator { get; }

    /// <summary>Answers the lookup of a known id, also while the topic is unavailable. Otherwise null.</summary>
    public RegistryResponse? TryRespondAtOnce(RegistryRequest request)
    {
        // Halfway through a batch that rewrites versions, a duplicate id can name the wrong schema.
        TopicCopy copy = _reader.Copy;
        int settled = copy.SettledRevocations;
        RegistryResponse? response = IdLookup.TryFromMemory(copy.State, request);
        return copy.State.Revocations == settled ? response : null;
    }

    /// <summary>The caller limits how many requests wait.</summary>
    /// <param name="respond">Called once, on the registry's mailbox.</param>
    public void Submit(RegistryRequest request, Action<RegistryResponse> respond) => _mailbox.Post(new ActionItem(() =>
    {
        PendingRequest pending = new(request, _mailbox, respond, _warn);
        pending.Run(_reader.CatchUp, () =>
        {
            if (pending.Decide(_reader.Copy, _time) is not null)
            {
                _writer.Enqueue(pending);
            }
        });
    }));

    /// <summary>Keeps the lookups by id current while there are no other requests.</summary>
    private void Refresh()
    {
        if (_topic.Image is null && _reader.Copy.TopicId == default)
        {
            Index();
        }
        else
        {
            _reader.CatchUp(_ => Index());
        }
    }

    private void Index()
    {
        SchemaIndex index = _reader.Copy.State.Index;
        if (index.IsComplete)
        {
            _mailbox.Arm(new ActionTimer(Refresh), RefreshInterval);
            return;
        }

        _mailbox.Post(new ActionItem(Index));
        BackgroundIndexing.RunSlice(index, _time, _warn);
    }
}
