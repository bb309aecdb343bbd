using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Keeps the name of a deleted topic from being used while a broker in ZooKeeper mode has not seen the deletion: that
/// broker would acknowledge records of the new topic into the old log. For one term, on the mailbox of the migration.
/// </summary>
/// <remarks>
/// The creation itself is refused. If only its response failed, the client would retry and find that the topic exists.
/// </remarks>
internal sealed class TopicNameGate(IMailbox mailbox)
{
    /// <summary>With more deletions that are not acknowledged, every name is in doubt.</summary>
    private const int NamesMax = 10_000;

    /// <summary>
    /// Requests hold up those behind them on their connection, so they wait only this long after a deletion.
    /// </summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);

    /// <summary>The same for a new controller, which updates a broker only after its next heartbeat.</summary>
    private static readonly TimeSpan FirstWaitMax = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, Hold> _deleted = new(StringComparer.Ordinal);

    /// <summary>The names in each deletion that is not committed yet.</summary>
    private readonly List<HashSet<string>> _deleting = [];

    private readonly List<(Func<bool> MustWait, MonotonicTime Deadline, Action<bool> Then)> _waiting = [];
    private MetadataImage _image = MetadataImage.Empty;
    private BrokerProgress _brokers = BrokerProgress.Unknown;

    /// <summary>The offset of the last image that was sent to the brokers.</summary>
    private long _sent = -1;

    /// <summary>For all other names: any may have been deleted before this term, or before the copy.</summary>
    private Hold _earlier = Hold.BeforeCopy;

    /// <summary>True if this term has made the copy, and all deletions since then have a hold of their own.</summary>
    private bool _knowsAllDeletions;

    /// <summary>Why the brokers must not get the controller back: it would not know of these deletions.</summary>
    public List<Finding> Obstacles()
    {
        long offset = _deleted.Values.Select(static hold => hold.Offset)
            .Append(_knowsAllDeletions || _earlier == Hold.BeforeCopy ? -1 : _earlier.Offset)
            .Max();
        return _brokers.Behind(_image, offset).ConvertAll(static broker => new Finding(
            $"broker {broker}",
            "it has not confirmed the deletion of a topic, or this controller's topics. If it hangs, stop it. If the "
                + "controller cannot connect or log in to it, correct that, or roll back without the quorum"));
    }

    /// <summary>To be called before the copy is submitted.</summary>
    /// <param name="omitsTopics">True if it ends deletions that the brokers may not have confirmed.</param>
    public void OnCopying(bool omitsTopics) => _knowsAllDeletions = !omitsTopics;

    /// <param name="image">The latest that is committed.</param>
    public void Advance(MetadataImage image, DualWriter? writer)
    {
        _image = image;
        _sent = Math.Max(_sent, writer?.Written?.Offset ?? -1);
        if (_earlier == Hold.BeforeCopy && image.Migration.State == ZkMigrationState.Migration)
        {
            _earlier = new Hold(image.Offset, mailbox.Now + FirstWaitMax);
        }

        List<BrokerId> brokers = MigrationRules.ZooKeeperBrokers(image);
        _brokers = new BrokerProgress(
            brokers.ToImmutableDictionary(
                static id => id,
                id => Math.Max(_brokers.Acknowledged.GetValueOrDefault(id, -1), writer?.AcknowledgedBy(id) ?? -1)),
            writer?.Tree is { } tree
                ? [.. brokers.Where(id => !tree.Contains(ZnodePaths.Broker(id)))]
                : _brokers.WithoutSession);
        long seen = brokers.Select(id => _brokers.OffsetOf(image.Brokers[id])).Append(long.MaxValue).Min();
        foreach (string name in _deleted.Where(entry => entry.Value.Offset <= seen).Select(entry => entry.Key).ToList())
        {
            _deleted.Remove(name);
        }

        Release();
    }

    /// <summary>Calls back with true when the command must be submitted, and with false if the term is over.</summary>
    /// <remarks>
    /// A request without a timeout asks not to wait for the brokers. As in Apache Kafka it is carried out, but only
    /// after they have had some time to confirm the deletion.
    /// </remarks>
    public void Admit(CreateTopicsCommand creation, Action<bool> then)
    {
        var request = (CreateTopicsRequest)creation.Message;
        List<string> names = request.Topics.ConvertAll(static topic => topic.Name);
        long waived = request.TimeoutMs > 0 ? -1 : _sent;
        Wait(
            () => names.Exists(name => IsDeleting(name) || (!_image.Topics.TryGet(name, out _) && MustWait(name))),
            isActive =>
            {
                creation.Postponement = PostponementOf(names, "created", waived);
                then(isActive);
            });

        bool MustWait(string name) => HoldOf(name).Offset <= waived ? IsBehind(HoldOf(name)) : IsAwaited(name);
    }

    /// <summary>A broker that was away when the name was used again may still lead its further partitions.</summary>
    public void Admit(CreatePartitionsCommand extension, Action<bool> then)
    {
        List<string> names = ((CreatePartitionsRequest)extension.Message).Topics.ConvertAll(static topic => topic.Name);
        Wait(
            () => names.Exists(IsAwaited),
            isActive =>
            {
                extension.Postponement = PostponementOf(names, "extended", waived: -1);
                then(isActive);
            });
    }

    /// <summary>To be called before the command is submitted. Returns the names for <see cref="OnDeleted"/>.</summary>
    public HashSet<string> OnDeleting(DeleteTopicsCommand deletion)
    {
        var request = (DeleteTopicsRequest)deletion.Message;
        HashSet<string> names = new(request.TopicNames, StringComparer.Ordinal);
        names.UnionWith(request.Topics
            .Select(topic => _image.Topics.TryGet(topic.TopicId, out TopicImage? known) ? known.Name : topic.Name)
            .OfType<string>());
        _deleting.Add(names);
        return names;
    }

    /// <summary>
    /// To be called after <see cref="Advance"/> with the result of the command. Calls back when it may be answered:
    /// records that are sent afterwards should not go to the deleted log either.
    /// </summary>
    public void OnDeleted(DeleteTopicsCommand deletion, HashSet<string> names, Action then)
    {
        bool isStalled = _deleted.Values.Any(hold => mailbox.Now >= hold.Deadline && IsBehind(hold));
        Hold hold = new(_image.Offset, isStalled ? mailbox.Now : mailbox.Now + WaitMax);
        List<string> deleted =
        [
            .. deletion.Response.Responses.Where(static topic => topic.ErrorCode == 0)
                .Select(static topic => topic.Name)
                .OfType<string>(),
        ];
        _deleting.Remove(names);
        deleted.ForEach(name => _deleted[name] = hold);
        if (_deleted.Count > NamesMax)
        {
            _deleted.Clear();
            (_earlier, _knowsAllDeletions) = (hold, false);
        }

        Wait(() => deleted.Count > 0 && mailbox.Now < hold.Deadline && IsBehind(hold), _ => then());
    }

    public void Close()
    {
        _waiting.ForEach(static request => request.Then(false));
        _waiting.Clear();
    }

    private bool IsDeleting(string name) => _deleting.Exists(names => names.Contains(name));

    private bool IsBehind(Hold hold) => _brokers.Behind(_image, hold.Offset).Count > 0;

    private bool IsAwaited(string name) => HoldOf(name) is var hold && mailbox.Now < hold.Deadline && IsBehind(hold);

    private Hold HoldOf(string name) => _deleted.GetValueOrDefault(name) ?? _earlier;

    /// <summary>It takes the controller's image, in which a broker may be unfenced that is still fenced here.</summary>
    /// <param name="waived">Deletions up to this offset need no confirmation.</param>
    private Func<string, MetadataImage, string?> PostponementOf(List<string> names, string verb, long waived)
    {
        BrokerProgress brokers = _brokers;
        Dictionary<string, long> offsets = new(StringComparer.Ordinal);
        names.ForEach(name => offsets[name] = IsDeleting(name) ? long.MaxValue : HoldOf(name).Offset);
        return (name, image) => !image.Migration.IsFrozen && offsets[name] > waived
            && brokers.Behind(image, offsets[name]) is [_, ..] behind
            ? $"Topic '{name}' was not {verb}, because broker {string.Join(", ", behind)} may still serve a deleted "
                + "topic of this name. Try again when 'barnabas migration status' shows it as active, or stop it."
            : null;
    }

    private void Wait(Func<bool> mustWait, Action<bool> then)
    {
        MonotonicTime deadline = mailbox.Now + WaitMax;
        _waiting.Add((mustWait, deadline < _earlier.Deadline ? _earlier.Deadline : deadline, then));
        Release();
    }

    private void Release()
    {
        foreach (var request in _waiting.FindAll(request => mailbox.Now >= request.Deadline || !request.MustWait()))
        {
            _waiting.Remove(request);
            request.Then(true);
        }
    }

    /// <param name="Offset">Of an image that has the deletion.</param>
    /// <param name="Deadline">Until then requests wait for the brokers.</param>
    private sealed record Hold(long Offset, MonotonicTime Deadline)
    {
        public static Hold BeforeCopy { get; } = new(long.MaxValue, default);
    }
}
