using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Barnabas.Architecture.Tests;

public sealed class ClientLayerTests
{
    private static readonly string[] Folders = ["Connections", "Telemetry", "Options", "Security"];

    [Fact]
    public void The_lower_folders_of_the_client_use_only_those_after_them()
    {
        HashSet<string> above = [];
        foreach (string folder in Folders)
        {
            SourceFile[] files = [.. Checkout.Sources.Where(
                file => file.Path.StartsWith($"src/Barnabas.Client/{folder}/", StringComparison.Ordinal))];
            Assert.NotEmpty(files);
            Assert.Empty(files.SelectMany(file => Checkout.Parse(file).DescendantNodes().OfType<SimpleNameSyntax>()
                .Where(name => above.Contains(name.Identifier.Text)).Select(name => $"{file.Path} -> {name}")));
            above.UnionWith(files.SelectMany(static file => Checkout.Parse(file)
                .DescendantNodes(static node => node is not TypeDeclarationSyntax)
                .OfType<BaseTypeDeclarationSyntax>().Select(static type => type.Identifier.Text)));
        }
    }
}
