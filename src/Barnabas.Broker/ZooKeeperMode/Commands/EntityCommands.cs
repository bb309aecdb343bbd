using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker;

/// <summary>
/// Executes the commands that any broker may: decides them on its own image, writes the result to the tree, and
/// responds when the image has it. One at a time, on the metadata mailbox; submitted from any thread.
/// </summary>
internal sealed class EntityCommands
{
    /// <summary>The maximum number of commands that wait; more are refused with REQUEST_TIMED_OUT.</summary>
    private const int WaitingMax = 1000;

    private readonly TreeSession _session;
    private readonly TreeEntities _entities;
    private readonly ZooKeeperImages _images;
    private readonly PasswordEncoder _passwords;
    private readonly ControllerCore _core;
    private readonly IMailbox _mailbox;
    private readonly IBrokerEvents _events;
    private readonly Queue<(ControllerCommand Command, WorkItem WhenDone, IMailbox Mailbox)> _waiting = new();

    /// <summary>Identifies the running command, so that a late callback of an earlier one is ignored.</summary>
    private ControllerStep? _running;

    /// <param name="core">Used by nobody else.</param>
    public EntityCommands(
        TreeSession session,
        TreeEntities entities,
        ZooKeeperImages images,
        PasswordEncoder passwords,
        ControllerCore core,
        IMailbox mailbox,
        IBrokerEvents events)
    {
        _session = session;
        _entities = entities;
        _images = images;
        _passwords = passwords;
        _core = core;
        _mailbox = mailbox;
        _events = events;
        session.Ended += () => Finish(
            _running, ErrorCode.RequestTimedOut, "The ZooKeeper session has ended. The change may have been made.");
    }

    public static bool Handles(ControllerCommand command) => command.Message.ApiKey
        is ApiKey.AlterConfigs or ApiKey.IncrementalAlterConfigs or ApiKey.AlterClientQuotas
        or ApiKey.CreateAcls or ApiKey.DeleteAcls or ApiKey.AlterUserScramCredentials
        or ApiKey.CreateDelegationToken or ApiKey.RenewDelegationToken or ApiKey.ExpireDelegationToken;

    public void Submit(ControllerCommand command, WorkItem whenDone, IMailbox mailbox) =>
        _mailbox.Post(new ActionItem(() =>
        {
            string? obstacle = _waiting.Count >= WaitingMax ? $"{WaitingMax} changes are waiting" : _session.Obstacle;
            if (obstacle is not null)
            {
                command.Fail(ErrorCode.RequestTimedOut, $"Cannot write to ZooKeeper: {obstacle}.");
                mailbox.Post(whenDone);
                return;
            }

            _waiting.Enqueue((command, whenDone, mailbox));
            if (_running is null)
            {
                RunNext();
            }
        }));

    private void RunNext()
    {
        if (!_waiting.TryPeek(out var next))
        {
            return;
        }

        MetadataImage image = _images.Image;
        _core.Deactivate();
        _core.Activate(new MetadataReplay(image), epoch: 0, image.Offset + 1, BootstrapMetadata.Default, _mailbox.Now);
        ControllerStep step = _running = _core.Step(next.Command, _mailbox.Now);
        if (step.Fault is { } fault)
        {
            _events.CommandFaulted(next.Command.GetType().Name, fault);
        }

        List<IRecordMessage> records = [.. step.Records.Select(static record => record.Message)];
        if (records.Count == 0 || _session.Current is not { } tree)
        {
            ErrorCode error = records.Count == 0 ? ErrorCode.None : ErrorCode.RequestTimedOut;
            _mailbox.Post(new ActionItem(() => Finish(step, error, "The broker has no session with ZooKeeper.")));
            return;
        }

        EntityWriter.Write(tree, _passwords, image, records, (error, message) =>
        {
            if (error == ErrorCode.None)
            {
                _entities.Refresh(EntityChanges.PathsOf(records, image), () => Finish(step, error, null));
            }
            else
            {
                Finish(step, error, message);
            }
        });
    }

    private void Finish(ControllerStep? step, ErrorCode error, string? message)
    {
        if (step is null || step != _running)
        {
            return;
        }

        _running = null;
        (ControllerCommand command, WorkItem whenDone, IMailbox mailbox) = _waiting.Dequeue();
        if (error != ErrorCode.None)
        {
            command.Fail(error, message);
        }

        mailbox.Post(whenDone);
        RunNext();
    }
}
