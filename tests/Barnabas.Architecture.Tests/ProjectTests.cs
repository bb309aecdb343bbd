using System.Xml.Linq;

namespace Barnabas.Architecture.Tests;

/// <summary>The projects, their references, and what the core projects may not use.</summary>
public class ProjectTests
{
    /// <summary>
    /// Projects whose decisions a simulation must be able to repeat: no clock, no chance, no threads of their own.
    /// </summary>
    private static readonly string[] CoreProjects =
    [
        "Barnabas.Kernel", "Barnabas.Configuration", "Barnabas.Protocol", "Barnabas.Records", "Barnabas.Storage",
        "Barnabas.Raft", "Barnabas.Metadata", "Barnabas.Replication", "Barnabas.Coordination", "Barnabas.Broker",
        "Barnabas.Broker.ZooKeeperMode",
        "Barnabas.Simulation", "Barnabas.Protocol.Common",
    ];

    [Fact]
    public void Projects_reference_only_what_the_table_of_ARCHITECTURE_allows()
    {
        Dictionary<string, string[]> allowed = ReadTable();
        List<string> wrong = [];
        foreach (string path in Checkout.Projects.Where(IsProduct))
        {
            string project = Path.GetFileNameWithoutExtension(path);
            if (!allowed.TryGetValue(project, out string[]? references))
            {
                wrong.Add($"{project} is not in the table of docs/ARCHITECTURE.md");
                continue;
            }

            foreach (string referenced in References(path))
            {
                if (!references.Contains(referenced))
                {
                    wrong.Add($"{project} -> {referenced} is not in the table of docs/ARCHITECTURE.md");
                }
            }
        }

        Assert.Empty(wrong);
    }

    [Fact]
    public void The_table_names_no_project_that_is_not_there()
    {
        string[] projects = [.. Checkout.Projects
            .Where(IsProduct)
            .Select(path => Path.GetFileNameWithoutExtension(path)!)];
        Assert.Empty(ReadTable().Keys.Except(projects));
    }

    [Fact]
    public void References_have_no_cycle()
    {
        Dictionary<string, string[]> references = Checkout.Projects.Where(IsProduct)
            .ToDictionary(path => Path.GetFileNameWithoutExtension(path)!, path => References(path).ToArray());
        HashSet<string> done = [];
        foreach (string project in references.Keys)
        {
            Visit(project, []);
        }

        void Visit(string project, List<string> path)
        {
            Assert.False(path.Contains(project), string.Join(" -> ", [.. path, project]));
            if (done.Contains(project))
            {
                return;
            }

            foreach (string next in references.GetValueOrDefault(project) ?? [])
            {
                Visit(next, [.. path, project]);
            }

            done.Add(project);
        }
    }

    [Fact]
    public void The_ban_list_is_wired_into_every_core_project()
    {
        string props = File.ReadAllText(Path.Combine(Checkout.Root, "Directory.Build.props"));
        Assert.Contains("Microsoft.CodeAnalysis.BannedApiAnalyzers", props, StringComparison.Ordinal);
        Assert.Contains("eng/BannedSymbols.txt", props, StringComparison.Ordinal);
        foreach (string project in CoreProjects)
        {
            Assert.Contains($";{project};", props, StringComparison.Ordinal);
        }

        string list = File.ReadAllText(Path.Combine(Checkout.Root, "eng", "BannedSymbols.txt"));
        foreach (string symbol in new[] { "System.DateTime.UtcNow", "System.Threading.Tasks.Task.Run", "System.Random",
            "System.Threading.Thread.Sleep", "System.Guid.NewGuid", "System.Diagnostics.Stopwatch", "System.HashCode" })
        {
            Assert.Contains(symbol, list, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Every_library_for_applications_is_barred_from_the_context_of_its_caller()
    {
        string[] libraries = [.. Checkout.Projects.Where(IsProduct).Where(static path =>
            Path.GetFileName(path).Split('.')[1] is "Client" or "Streams")];
        Assert.NotEmpty(libraries);
        Assert.All(libraries, static path => Assert.Contains(
            "eng/ApplicationLibrary.props", File.ReadAllText(path), StringComparison.Ordinal));
    }

    [Fact]
    public void Nobody_switches_the_ban_list_off()
    {
        string[] off = [.. Checkout.Sources
            .Where(file => CoreProjects.Contains(file.Project))
            .Where(file => file.Text.Contains("RS0030", StringComparison.Ordinal))
            .Select(file => file.Path)
            .Except(Exceptions)];
        Assert.Empty(off);
    }

    /// <summary>Places that may ask for what is banned, each with its reason in a comment there.</summary>
    private static readonly string[] Exceptions = [];

    [Fact]
    public void Every_project_has_a_README()
    {
        string[] missing = [.. Checkout.Projects.Where(IsProduct)
            .Select(path => Path.GetDirectoryName(path)!)
            .Where(folder => !File.Exists(Path.Combine(folder, "README.md")))
            .Select(Checkout.Relative)];
        Assert.Empty(missing);
    }

    [Fact]
    public void Every_project_is_in_the_solution()
    {
        string solution = File.ReadAllText(Path.Combine(Checkout.Root, "Barnabas.slnx"));
        string[] missing = [.. Checkout.Projects
            .Select(Checkout.Relative)
            .Where(path => !solution.Contains($"\"{path}\"", StringComparison.Ordinal))];
        Assert.Empty(missing);
    }

    private static bool IsProduct(string path) => Checkout.Relative(path).StartsWith("src/", StringComparison.Ordinal);

    private static IEnumerable<string> References(string project) => XDocument.Load(project)
        .Descendants("ProjectReference")
        .Where(reference => (string?)reference.Attribute("OutputItemType") != "Analyzer")
        .Select(reference => reference.Attribute("Include")!.Value.Replace('\\', '/'))
        .Select(path => Path.GetFileNameWithoutExtension(path));

    /// <summary>Rows <c>| Barnabas.X | what it holds | Kernel, Protocol |</c> below the heading "Projects".</summary>
    private static Dictionary<string, string[]> ReadTable()
    {
        Dictionary<string, string[]> table = [];
        foreach (string line in File.ReadLines(Path.Combine(Checkout.Root, "docs", "ARCHITECTURE.md")))
        {
            string[] cells = [.. line.Split('|').Select(cell => cell.Trim())];
            if (cells.Length == 5 && cells[1].StartsWith("`Barnabas.", StringComparison.Ordinal))
            {
                table[cells[1].Trim('`')] = [.. cells[3]
                    .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                    .Where(name => name != "nothing")
                    .Select(name => "Barnabas." + name)];
            }
        }

        Assert.NotEmpty(table);
        return table;
    }
}
