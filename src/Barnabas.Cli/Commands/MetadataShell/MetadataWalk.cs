using System.Text.RegularExpressions;

namespace Barnabas.Cli;

/// <summary>The commands of the metadata shell.</summary>
/// <param name="root">Called for each path that a command names.</param>
internal sealed class MetadataWalk(Func<MetadataNode> root, TextWriter output)
{
    /// <summary>The folder that relative paths begin at; begins with a slash.</summary>
    public string Folder { get; private set; } = "/";

    /// <summary>Each command with what it does.</summary>
    public static IReadOnlyList<(string Name, string Arguments, string Description)> Commands { get; } =
    [
        ("cat", "FILE...", "Show the contents of metadata files."),
        ("cd", "[FOLDER]", "Set the current working directory."),
        ("exit", "", "Exit the metadata shell."),
        ("find", "[PATH...]", "Search for nodes in the directory hierarchy."),
        ("help", "", "Display this help message."),
        ("history", "[COUNT]", "Print command history."),
        ("ls", "[PATH...]", "List metadata nodes."),
        ("man", "COMMAND", "Show the help text for a specific command."),
        ("pwd", "", "Print the current working directory."),
        ("tree", "PATH...", "Show the contents of metadata nodes in a tree structure."),
    ];

    /// <summary>Runs one command. False if there is none of that name.</summary>
    public bool TryRun(IReadOnlyList<string> words)
    {
        List<string> targets = [.. words.Skip(1)];
        switch (words[0])
        {
            case "cat":
                Visit("cat", targets, Cat);
                break;
            case "tree":
                Visit("tree", targets, (_, node) => node.Print(output));
                break;
            case "find":
                Visit(
                    "find", OrHere(targets), (path, node) => Find(path, node, (at, _) => output.WriteEscapedLine(at)));
                break;
            case "ls":
                List(OrHere(targets));
                break;
            case "cd":
                Enter(targets.Count > 0 ? targets[0] : "/");
                break;
            case "pwd":
                output.WriteLine(Folder);
                break;
            case "help":
                PrintHelp();
                break;
            case "man":
                Explain(targets.Count > 0 ? targets[0] : "man");
                break;
            default:
                return false;
        }

        return true;
    }

    /// <summary>Runs one command, and prints an object on a line for each file or folder that it names.</summary>
    /// <exception cref="CommandFailure">The command prints no metadata, or a path does not exist.</exception>
    public void PrintJson(IReadOnlyList<string> words)
    {
        Action<string, MetadataNode> print = words switch
        {
            ["cat" or "tree", ..] => (path, node) => PrintObject(path, node, hasContent: true),
            ["find", ..] => (path, node) => Find(path, node, PrintEntry),
            ["ls", ..] => PrintEntries,
            _ => throw new CommandFailure(
                "--output json needs one of the commands cat, find, ls and tree, such as: tree /image/features"),
        };
        foreach (string target in OrHere([.. words.Skip(1)]))
        {
            if (!Visit("", root(), PartsOf(target), print))
            {
                throw new CommandFailure($"{target}: no such file or directory.");
            }
        }
    }

    private void PrintEntries(string path, MetadataNode node)
    {
        if (!node.IsFolder)
        {
            PrintEntry(path, node);
        }

        foreach ((string name, MetadataNode child) in node.Children)
        {
            PrintEntry(Below(path, name), child);
        }
    }

    private void PrintEntry(string path, MetadataNode node) => PrintObject(path, node, hasContent: false);

    private void PrintObject(string path, MetadataNode node, bool hasContent) => output.WriteLine(JsonText.Of(json =>
    {
        json.WriteStartObject();
        json.WriteString("path", path);
        json.WriteString("type", node.IsFolder ? "directory" : "file");
        if (hasContent)
        {
            json.WritePropertyName("content");
            node.Write(json);
        }

        json.WriteEndObject();
    }));

    private static List<string> OrHere(List<string> targets) => targets.Count > 0 ? targets : ["."];

    private void PrintHelp()
    {
        output.WriteLine("Welcome to the metadata shell. The commands are:");
        foreach ((string name, _, string description) in Commands)
        {
            output.WriteLine($"  {name,-8} {description}");
        }
    }

    private void Explain(string name)
    {
        (string known, string arguments, string description) = Commands.FirstOrDefault(command => command.Name == name);
        output.WriteLine(known is null
            ? $"man: unknown command {name}. Type help to get a list of commands."
            : $"{name}: {description}{Environment.NewLine}{Environment.NewLine}usage: {name} {arguments}");
    }

    private void Cat(string path, MetadataNode node)
    {
        output.WriteEscapedLine(node.Text ?? $"cat: {path}: Is a directory");
    }

    private static void Find(string path, MetadataNode node, Action<string, MetadataNode> print)
    {
        print(path, node);
        foreach ((string name, MetadataNode child) in node.Children)
        {
            Find(Below(path, name), child, print);
        }
    }

    private static string Below(string path, string name) => path == "/" ? path + name : $"{path}/{name}";

    private void Enter(string target)
    {
        Visit("cd", [target], (path, node) =>
        {
            if (node.IsFolder)
            {
                Folder = path;
            }
            else
            {
                output.WriteLine($"cd: {target}: not a directory.");
            }
        });
    }

    private void List(List<string> targets)
    {
        List<(string Path, MetadataNode Node)> found = [];
        Visit("ls", targets, (path, node) => found.Add((path, node)));
        List<(string Path, MetadataNode Node)> folders = found.FindAll(static item => item.Node.IsFolder);
        foreach ((string path, _) in found.Except(folders))
        {
            output.WriteEscapedLine(LastOf(path));
        }

        bool areNamed = found.Count > 1;
        for (int i = 0; i < folders.Count; i++)
        {
            if (areNamed)
            {
                output.WriteLine((i > 0 || folders.Count < found.Count ? Environment.NewLine : "")
                    + $"{LastOf(folders[i].Path)}:");
            }

            foreach (string name in folders[i].Node.Children.Keys)
            {
                output.WriteEscapedLine(name);
            }
        }
    }

    private static string LastOf(string path) => path == "/" ? path : path[(path.LastIndexOf('/') + 1)..];

    /// <summary>Each node that a path names; <c>*</c>, <c>?</c> and <c>{a,b}</c> may match several.</summary>
    private void Visit(string command, List<string> targets, Action<string, MetadataNode> visit)
    {
        foreach (string target in targets)
        {
            if (!Visit("", root(), PartsOf(target), visit))
            {
                output.WriteLine($"{command}: {target}: no such file or directory.");
            }
        }
    }

    private string[] PartsOf(string target)
    {
        List<string> parts = [];
        string absolute = target.StartsWith('/') ? target : $"{Folder}/{target}";
        foreach (string part in absolute.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (part == "..")
            {
                parts = [.. parts.SkipLast(1)];
            }
            else if (part != ".")
            {
                parts.Add(part);
            }
        }

        return [.. parts];
    }

    private static bool Visit(
        string path, MetadataNode node, ReadOnlySpan<string> parts, Action<string, MetadataNode> visit)
    {
        if (parts.IsEmpty)
        {
            visit(path.Length == 0 ? "/" : path, node);
            return true;
        }

        if (node.Children.TryGetValue(parts[0], out MetadataNode? named))
        {
            return Visit($"{path}/{parts[0]}", named, parts[1..], visit);
        }

        bool isFound = false;
        if (parts[0].AsSpan().IndexOfAny("*?{") >= 0)
        {
            Regex pattern = new(Pattern(parts[0]), RegexOptions.NonBacktracking);
            foreach ((string name, MetadataNode child) in node.Children)
            {
                isFound |= pattern.IsMatch(name) && Visit($"{path}/{name}", child, parts[1..], visit);
            }
        }

        return isFound;
    }

    private static string Pattern(string glob)
    {
        string escaped = Regex.Escape(glob)
            .Replace("\\*", ".*", StringComparison.Ordinal)
            .Replace("\\?", ".", StringComparison.Ordinal);
        return "^" + Regex.Replace(
            escaped, @"\\\{([^{}]*)\}", static braces => $"({braces.Groups[1].Value.Replace(',', '|')})") + "$";
    }
}
