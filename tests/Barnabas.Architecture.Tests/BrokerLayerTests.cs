using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Barnabas.Architecture.Tests;

/// <summary>
/// The folders of Barnabas.Broker are ordered by the table in <c>docs/ARCHITECTURE.md</c>. A folder uses only types of
/// folders that come after it, so there is no cycle.
/// </summary>
public sealed partial class BrokerLayerTests
{
    private const string Project = "src/Barnabas.Broker/";

    private static readonly string[] Folders = ReadFolders();

    private static readonly SourceFile[] Sources =
        [.. Checkout.Sources.Where(static file => file.Path.StartsWith(Project, StringComparison.Ordinal))];

    private static readonly SourceFile[] ZooKeeperSources =
        [.. Checkout.Sources.Where(static file => file.Path.Split('/') is [_, "Barnabas.Broker.ZooKeeperMode", ..])];

    [Fact]
    public void The_table_has_exactly_the_folders_that_exist()
    {
        Assert.Empty(Sources.Where(static file => RankOf(file) < 0).Select(static file => file.Path));
        Assert.Empty(Folders.Where(static (_, rank) => !Sources.Any(file => RankOf(file) == rank)));
    }

    [Fact]
    public void References_between_folders_point_down() => AssertLayered(Sources, RankOf);

    [Fact]
    public void References_in_ZooKeeper_mode_point_down()
    {
        string[] folders = ["Lifecycle", "Migration", "Controller", "Broker"];
        AssertLayered(ZooKeeperSources, file => Array.IndexOf(folders, file.Path.Split('/')[2]));
    }

    private static void AssertLayered(SourceFile[] sources, Func<SourceFile, int> rankOf)
    {
        Assert.NotEmpty(sources);
        Dictionary<string, SourceFile> types = [];
        foreach (SourceFile file in sources)
        {
            foreach (BaseTypeDeclarationSyntax type in Checkout.Parse(file)
                .DescendantNodes(static node => node is not TypeDeclarationSyntax)
                .OfType<BaseTypeDeclarationSyntax>())
            {
                types[type.Identifier.Text] = file;
            }
        }

        string[] upward =
        [
            .. sources.SelectMany(file => NamesIn(file)
                .Where(name => types.TryGetValue(name, out SourceFile? home) && rankOf(home) < rankOf(file))
                .Select(name => $"{file.Path} -> {name}")),
        ];
        Assert.True(upward.Length == 0, string.Join('\n', upward));
    }

    /// <summary>An append that does not request its flush may never be committed.</summary>
    [Fact]
    public void Only_LogAppender_appends_to_partitions() => Assert.Equal(
        [Project + "Appends/LogAppender.cs"],
        Sources.Concat(ZooKeeperSources).Where(static file => PartitionAppend().IsMatch(file.Text))
            // The metadata log is no partition of the broker.
            .Where(static file => !file.Path.StartsWith(Project + "Quorum/", StringComparison.Ordinal))
            .Select(static file => file.Path));

    /// <summary>The simple names in the code of a file that may be those of types of other files.</summary>
    private static IEnumerable<string> NamesIn(SourceFile file)
    {
        SyntaxNode[] nodes = [.. Checkout.Parse(file).DescendantNodes()];
        HashSet<string> ownTypes =
            [.. nodes.OfType<BaseTypeDeclarationSyntax>().Select(static type => type.Identifier.Text)];
        HashSet<string> ownMembers =
        [
            .. nodes.OfType<PropertyDeclarationSyntax>().Select(static member => member.Identifier.Text),
            .. nodes.OfType<MethodDeclarationSyntax>().Select(static member => member.Identifier.Text),
            .. nodes.OfType<ParameterSyntax>().Select(static member => member.Identifier.Text),
        ];
        return nodes.OfType<SimpleNameSyntax>()
            .Where(name => !IsMemberName(name)
                && !ownTypes.Contains(name.Identifier.Text)
                && (SyntaxFacts.IsInTypeOnlyContext(name) || !ownMembers.Contains(name.Identifier.Text)))
            .Select(static name => name.Identifier.Text)
            .Distinct();
    }

    private static bool IsMemberName(SimpleNameSyntax name) => name.Parent switch
    {
        MemberAccessExpressionSyntax access => access.Name == name,
        QualifiedNameSyntax qualified => qualified.Right == name,
        AssignmentExpressionSyntax assignment => assignment.Left == name,
        MemberBindingExpressionSyntax or NameColonSyntax or NameEqualsSyntax => true,
        _ => false,
    };

    /// <summary>
    /// The position of the innermost folder of a file that is in the table; -1 if there is none. Files directly in the
    /// project come last.
    /// </summary>
    private static int RankOf(SourceFile file)
    {
        string[] parts = file.Path[Project.Length..].Split('/')[..^1];
        for (int depth = parts.Length; depth > 0; depth--)
        {
            if (Array.IndexOf(Folders, string.Join('/', parts[..depth])) is >= 0 and var rank)
            {
                return rank;
            }
        }

        return parts.Length == 0 ? Folders.Length : -1;
    }

    private static string[] ReadFolders() =>
    [
        .. File.ReadLines(Path.Combine(Checkout.Root, "docs", "ARCHITECTURE.md"))
            .SkipWhile(static line => !line.StartsWith("| Layer | Folder |", StringComparison.Ordinal))
            .Skip(2)
            .TakeWhile(static line => line.StartsWith('|'))
            .Select(static line => line.Split('|')[2].Trim(' ', '`')),
    ];

    [GeneratedRegex(@"\.(AppendAsLeader|AppendInEpoch)\(")]
    private static partial Regex PartitionAppend();
}
