using System.CommandLine;
using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Storage;

namespace Barnabas.Cli;

/// <summary>
/// <c>barnabas fsck</c>: explains the state of log directories, Barnabas's or Apache Kafka's. Changes nothing unless
/// told to.
/// </summary>
internal sealed class FsckCommand
{
    private const int DamageFound = 2;

    private readonly Argument<string[]> _directories = new("directory")
    {
        Description = "The log directories, as log.dirs names them",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<bool> _repair = SharedOptions.Flag(
        "--repair", "Replace damaged files that follow from records: indexes, epochs, snapshots, checkpoints");

    private readonly Option<OutputFormat> _output = SharedOptions.Output();

    private readonly Option<bool> _setAside = SharedOptions.Flag(
        "--set-aside", "Rename the directories of partitions with damaged records, so that no node serves them");

    private readonly Option<string?> _restore = new("--restore")
    {
        Description = "Bring back a partition that was set aside: the name of its -stray folder in the directory",
        HelpName = "folder",
    };

    private FsckCommand()
    {
    }

    public static Command Create()
    {
        FsckCommand options = new();
        Command command = new("fsck", "Check log directories, and repair them with --repair or --set-aside")
        {
            options._directories, options._repair, options._setAside, options._restore, options._output,
        };
        command.Runs(options.RunAsync, options._output);
        return command;
    }

    private Task<int> RunAsync(ParseResult parsed, Messages messages, CancellationToken cancellation)
    {
        FsckPrinter printer = new(parsed.GetValue(_output));
        int damaged = 0;
        string[] directories = parsed.GetValue(_directories)!;
        string? restored = parsed.GetValue(_restore);
        if (restored is not null && directories.Length > 1)
        {
            throw new CommandFailure("--restore takes one directory: the one that contains the folder");
        }

        foreach (string directory in directories)
        {
            try
            {
                if (restored is not null)
                {
                    StrayFolders strays = new(HostSystem.CreateDisk(), Path.GetFullPath(directory));
                    string name = Path.GetFileName(restored.TrimEnd('/', Path.DirectorySeparatorChar));
                    printer.PrintRestored(strays.Restore(name, new SystemEntropy()));
                }

                damaged += Check(Path.GetFullPath(directory), parsed, printer, messages, cancellation);
            }
            catch (Exception failure) when (failure is DiskException or LogDirectoryException)
            {
                throw new CommandFailure(failure.Message);
            }
        }

        return Task.FromResult(damaged > 0 ? DamageFound : 0);
    }

    /// <summary>Returns how many findings are of damage that is still there.</summary>
    private int Check(
        string directory,
        ParseResult parsed,
        FsckPrinter printer,
        Messages messages,
        CancellationToken cancellation)
    {
        IDisk disk = HostSystem.CreateDisk();
        LogDirectoryInspection inspection = new(disk, directory)
        {
            MayChange = parsed.GetValue(_repair) || parsed.GetValue(_setAside),
            RepairsCheckpoints = parsed.GetValue(_repair),
            Progress = (partition, read, total) =>
            {
                cancellation.ThrowIfCancellationRequested();
                printer.Progress(partition, read, total);
            },
        };
        if (!disk.DirectoryExists(directory))
        {
            throw new CommandFailure($"{directory} is no directory");
        }

        if (!inspection.MayChange && inspection.IsInUse())
        {
            messages.Warning($"{directory} is in use: what is just being written may look damaged");
        }

        int partitions = 0;
        int damaged = 0;
        foreach (PartitionReport report in inspection.Run())
        {
            partitions++;
            FsckTreatment treatment = Treat(inspection, report, parsed, messages);
            printer.Print(report, treatment);
            damaged += treatment.Damaged;
        }

        damaged += inspection.Findings.Count(static finding => finding.Kind != FindingKind.Note);
        damaged -= inspection.RepairedCheckpoints.Count;
        printer.Print(directory, inspection.Findings, inspection.RepairedCheckpoints, partitions, damaged);
        return damaged;
    }

    private FsckTreatment Treat(
        LogDirectoryInspection inspection, PartitionReport report, ParseResult parsed, Messages messages)
    {
        int derived = report.Findings.Count(static finding => finding.Kind == FindingKind.Derived);
        int damage = report.Findings.Count(static finding => finding.Kind == FindingKind.Damage);
        if (damage > 0 && parsed.GetValue(_setAside))
        {
            if (report.MayBeSetAside)
            {
                return new FsckTreatment([], inspection.SetAside(report, new SystemEntropy()), 0);
            }

            messages.Warning(
                $"{report.Path} is not set aside: without the metadata of the cluster, this node would take all its "
                + "partitions for those of unknown topics");
        }

        return derived > 0 && parsed.GetValue(_repair)
            ? new FsckTreatment(inspection.Repair(report), null, damage)
            : new FsckTreatment([], null, derived + damage);
    }
}
