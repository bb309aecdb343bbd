using System.CommandLine;
using Barnabas.ZooKeeper;

namespace Barnabas.Cli;

/// <summary><c>barnabas zookeeper</c>: the steps after a restore of the ensemble or the loss of a quorum.</summary>
internal static class ZooKeeperCommand
{
    /// <summary>A broker objects after it has read the configurations twice, a second apart.</summary>
    private static readonly TimeSpan ObjectionTime = TimeSpan.FromSeconds(3);

    public static Command Create() =>
        new("zookeeper", "Recover a cluster in ZooKeeper mode after a restore of the ensemble") { ResumeRetention() };

    private static Command ResumeRetention()
    {
        EnsembleOptions ensemble = new();
        Option<OutputFormat> output = SharedOptions.Output();
        Option<bool> force = SharedOptions.Flag(
            "--force", "Resume although topics seem to have lost their settings; the defaults apply to them");
        Command command = new(
            "resume-retention", "Let the brokers delete and compact records again, by the configurations in the tree")
        {
            ensemble.Connect, ensemble.Config, force, output,
        };
        command.Runs(
            (parsed, messages, _) => Task.FromResult(ensemble.WithTree(parsed, (link, tree, contents) =>
            {
                if (tree.Contains(ZnodePaths.RetentionPaused) && !parsed.GetValue(force))
                {
                    RequireTopicConfigs(tree, contents);
                }

                bool hasChanged = TryResume(link);
                if (hasChanged && contents.Brokers.Count > 0 && IsPausedAgain(link))
                {
                    throw new CommandFailure(
                        "A broker has paused retention again. Its log and 'barnabas cluster health' say why.");
                }

                foreach (Finding absent in BrokerReadiness.NotRunning(contents, new MigrationPlan(tree, contents)))
                {
                    messages.Warning($"{absent.Subject} is not running, and may pause retention when it starts.");
                }

                Print(hasChanged, parsed.GetValue(output));
                return 0;
            })),
            output);
        return command;
    }

    private static void RequireTopicConfigs(ZnodeTree tree, TreeContents contents)
    {
        if (LostTopicConfigs.In(tree, contents).Select(static lost => $"{lost}").ToList() is [_, ..] topics)
        {
            throw new CommandFailure(
                "Retention stays paused: these topics seem to have lost their settings, so the defaults could delete "
                + "their records. Set them again with 'barnabas configs', or accept the defaults with --force. Check "
                + "the other topics too: this command cannot see which were changed or recreated since the backup.",
                topics);
        }
    }

    /// <summary>False if retention is not paused.</summary>
    private static bool TryResume(ZooKeeperLink link)
    {
        ZooKeeperResult result = link.Wait<ZooKeeperResult>(
            done => link.Calls.Delete(ZnodePaths.RetentionPaused, ZnodeStat.AnyVersion, done));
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
