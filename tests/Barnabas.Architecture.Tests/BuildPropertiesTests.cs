using System.Diagnostics;

namespace Barnabas.Architecture.Tests;

public sealed class BuildPropertiesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("checkout").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("src/Library", "README.md")]
    [InlineData("examples/Example", "")]
    public async Task Only_projects_in_the_checkouts_own_src_folder_are_packages(string path, string readme)
    {
        string checkout = Path.Combine(_folder, "src", "barnabas");
        string project = Path.Combine(Directory.CreateDirectory(Path.Combine(checkout, path)).FullName, "A.csproj");
        File.Copy(
            Path.Combine(Checkout.Root, "Directory.Build.props"), Path.Combine(checkout, "Directory.Build.props"));
        await File.WriteAllTextAsync(project, """<Project Sdk="Microsoft.NET.Sdk" />""");
        using Process build = Process.Start(
            new ProcessStartInfo("dotnet", ["msbuild", project, "-nologo", "-getProperty:PackageReadmeFile"])
            {
                RedirectStandardOutput = true,
            })!;
        string output = await build.StandardOutput.ReadToEndAsync();
        await build.WaitForExitAsync();
        Assert.Equal((0, readme), (build.ExitCode, output.Trim()));
    }
}
