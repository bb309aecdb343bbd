using System.CommandLine;
using System.Diagnostics;
using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Cli;

/// <summary><c>barnabas zookeeper</c>: the steps after a restore of the ensemble or the loss of a quorum.</summary>
internal static class ZooKeeperCommand
{
    /// <summary>A broker objects after it has read the configurations twice, a second apart.</summary>
    private static readonly TimeSpan ObjectionTime = TimeSpan.FromSeconds(3);

    /// <summary>A broker reports half a second after a request, and at most once a second.</summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    public static Command Create() =>
        new("zookeeper", "Recover a cluster in ZooKeeper mode after a restore of the ensemble")
        {
            MarkRestoredCommand.Create(), ResumeRetention(),
        };

    private static Command ResumeRetention()
    {
        EnsembleOptions ensemble = new();
        Option<OutputFormat> output = SharedOptions.Output();
        Option<bool> force = SharedOptions.Flag(
            "--force",
            "Resume although brokers are down or silent, or would keep fewer records; give up unassigned logs");
        Command command = new(
            "resume-retention", "Let the brokers delete and compact records again, by the configurations in the tree")
        {
            ensemble.Connect, ensemble.Config, force, output,
        };
        command.Runs(
            (parsed, messages, _) => Task.FromResult(ensemble.WithTree(parsed, (link, tree, contents) =>
            {
                bool isPaused = TryRequestReports(link);
                if (isPaused)
                {
                    AwaitReports(link, tree, contents);
                    Check(RestoreFindings.BeforeResuming(tree, contents), parsed.GetValue(force), messages);
                }

                bool hasChanged = isPaused && TryResume(link, tree, contents);
                if (hasChanged && contents.Brokers.Count > 0 && IsPausedAgain(link))
                {
                    throw new CommandFailure(
                        "A broker has paused retention again. Its log and 'barnabas cluster health' say why.");
                }

                foreach (Finding absent in BrokerReadiness.NotRunning(contents, new MigrationPlan(tree, contents)))
                {
                    messages.Warning(
                        $"{absent.Subject} is not running in ZooKeeper mode, and may pause retention when it does.");
                }

                Print(hasChanged, parsed.GetValue(output));
                return 0;
            })),
            output);
        return command;
    }

    /// <summary>False if retention is not paused. See <see cref="RestoreReportZnode.PauseZxid"/>.</summary>
    private static bool TryRequestReports(ZooKeeperLink link) =>
        TryWrite(link, done => link.Calls.SetData(ZnodePaths.RetentionPaused, [], ZnodeStat.AnyVersion, done));

    private static void AwaitReports(ZooKeeperLink link, ZnodeTree tree, TreeContents contents)
    {
        Stopwatch waited = Stopwatch.StartNew();
        do
        {
            Thread.Sleep(PollInterval);
            EnsembleOptions.AddRestoreReports(link, tree);
        }
        while (RestoreFindings.Unreported(tree, contents).Any() && waited.Elapsed < ReportTimeout);
    }

    private static void Check(List<Finding> findings, bool isForced, Messages messages)
    {
        if (findings.Count > 0 && !isForced)
        {
            throw new CommandFailure(
                "Retention stays paused, because records could be lost. Correct the following, settings with 'barnabas "
                + "configs', or accept all of it with --force. Only Barnabas brokers that still have their disks know "
                + "the earlier settings, and only those of ZooKeeper mode, so check the other topics too.",
                findings.ConvertAll(static finding => $"{finding}"));
        }

        findings.ForEach(finding => messages.Warning($"Ignored because of --force: {finding}."));
    }

    /// <summary>False if retention is not paused.</summary>
    private static bool TryResume(ZooKeeperLink link, ZnodeTree tree, TreeContents contents)
    {
        EnsembleOptions.AddSubtrees(link, tree, [.. Resumption.Paths]);
        List<ZnodeOperation> multi = Resumption.Plan(tree, contents, TimeProvider.System.UnixMilliseconds);
        return TryWrite(link, done => link.Calls.Multi(multi, done));
    }

    private static bool TryWrite(ZooKeeperLink link, Action<Action<ZooKeeperResult>> write)
    {
        ZooKeeperResult result = link.Wait(write);
        return result.IsOk || result.Error == ZooKeeperError.NoNode
            ? result.IsOk
            : throw new CommandFailure($"Cannot write to ZooKeeper: {result}");
    }

    private static bool IsPausedAgain(ZooKeeperLink link)
    {
        TaskCompletionSource created = new();
        ZooKeeperResult found = link.Wait<ZooKeeperResult>(
            done => link.Calls.Exists(ZnodePaths.RetentionPaused, done, _ => created.TrySetResult()));
        return found.IsOk || created.Task.Wait(ObjectionTime);
    }

    private static void Print(bool hasChanged, OutputFormat format) => Console.Out.WriteLine(format == OutputFormat.Json
        ? JsonText.Of(json =>
        {
            json.WriteStartObject();
            json.WriteBoolean("changed", hasChanged);
            json.WriteEndObject();
        })
        : hasChanged ? "Retention and compaction are resumed." : "Retention is not paused.");
}
