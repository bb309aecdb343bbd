using System.Text;

using Barnabas.Kernel;
using Barnabas.Storage;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// The latest position in the metadata log that the quorum has written to <c>/migration</c>, kept across restarts.
/// Heartbeats report it, so a quorum from an older copy is noticed even if the tree is as old (I-89). On the metadata
/// mailbox; blocks.
/// </summary>
internal sealed class SeenMigration
{
    /// <summary>The least time between two writes of the file, and before a failed read is retried.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly TreeSession _session;
    private readonly IMailbox _mailbox;
    private readonly MirroredFile _file;
    private readonly Action<WatchEvent> _watch;
    private readonly ActionTimer _retry;
    private readonly ActionTimer _pause;
    private volatile MigrationZnode? _latest;
    private MigrationZnode? _saved;
    private ControlOrigin _controller = ControlOrigin.None;

    public SeenMigration(LogDirectories directories, IDisk disk, TreeSession session, IMailbox mailbox)
    {
        (_session, _mailbox) = (session, mailbox);
        _file = new MirroredFile(directories, ".barnabas-seen-migration").ResetAfterKafka();
        _saved = _file.Read().Select(Parse).MaxBy(static seen => (seen?.MetadataTimestampMs, seen?.MetadataOffset));
        _latest = _saved is null ? null : Later(_saved, new AppliedRecordFiles(disk, directories.All).Read());
        _watch = _ => Watch();
        _retry = new ActionTimer(Watch);
        _pause = new ActionTimer(SaveSoon);
        session.Ended += () => mailbox.Disarm(_retry);
    }

    /// <summary>Null if there is none. From any thread.</summary>
    public string? Text => _latest is { } latest ? Encoding.UTF8.GetString(latest.Encode()) : null;

    /// <summary>True while the position of an earlier process has not been accepted by a controller.</summary>
    public bool IsUnchecked => _latest is not null && _controller == ControlOrigin.None;

    /// <summary>Null unless the text identifies a migration and a record of its log.</summary>
    public static MigrationZnode? Parse(string? text) =>
        MigrationZnode.Decode(Encoding.UTF8.GetBytes(text ?? "")).Value is
            { IsCopied: true, Id.IsZero: false, MetadataTimestampMs: >= 0 } seen
            ? seen
            : null;

    /// <summary>A quorum sends requests only after it has checked the position, which may be replaced then.</summary>
    public void OnController(ControlOrigin controller)
    {
        _controller = controller;
        if (controller.IsKRaft)
        {
            Watch();
        }
        else
        {
            _latest = null;
            SaveSoon();
        }
    }

    /// <summary>To be called in each session.</summary>
    public void Watch()
    {
        if (_controller.IsKRaft)
        {
            _session.Current?.Exists(ZnodePaths.Migration, RetryIfFailed, _watch);
            _session.Current?.GetData(ZnodePaths.Migration, OnRead);
        }
    }

    public void Stop()
    {
        _controller = ControlOrigin.None;
        _mailbox.Disarm(_retry);
        _mailbox.Disarm(_pause);
        Save();
    }

    /// <summary>The broker may have run in KRaft mode since. An older record may be from an earlier attempt.</summary>
    private static MigrationZnode Later(MigrationZnode seen, AppliedRecord applied) =>
        applied.Offset > seen.MetadataOffset && applied.TimestampMs >= seen.MetadataTimestampMs
            ? seen with
            {
                MetadataOffset = applied.Offset,
                MetadataEpoch = applied.End.Epoch,
                MetadataTimestampMs = applied.TimestampMs,
            }
            : seen;

    private void RetryIfFailed(ZooKeeperResult result)
    {
        if (result.Error is not (ZooKeeperError.Ok or ZooKeeperError.NoNode) && _controller.IsKRaft)
        {
            _mailbox.Arm(_retry, Interval);
        }
    }

    private void OnRead(ZooKeeperResult found)
    {
        RetryIfFailed(found);
        if (found.IsOk
            && _controller.IsKRaft
            && Parse(Encoding.UTF8.GetString(found.Data ?? [])) is { } stored
            && (stored.Id != _latest?.Id || stored.MetadataOffset > _latest.MetadataOffset))
        {
            _latest = stored;
            SaveSoon();
        }
    }

    private void SaveSoon()
    {
        if (!_pause.IsArmed && _latest != _saved)
        {
            Save();
            _mailbox.Arm(_pause, Interval);
        }
    }

    private void Save()
    {
        if (_latest != _saved && _file.Write(Text is { } text ? [text] : []))
        {
            _saved = _latest;
        }
    }
}
