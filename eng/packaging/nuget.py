"""The NuGet packages of all packable projects in src, and the .NET tool."""

import re
import shutil
from pathlib import Path
from xml.etree import ElementTree
from xml.sax.saxutils import quoteattr

from release import HERE, ROOT, SUMMARY, Architecture, PackagingError, Release, run
from tree import Tree

GUIDE = re.compile(r"The guide for users is \[[^\]]*\]\(([^)]+)\)")
CODE_OR_LINK = re.compile(r"```.*?```|`[^`\n]*`|!?\[([^\]]*)\]\((?!https?:)([^)\s]*)\)", re.DOTALL)


def projects() -> list[Path]:
    return [path for path in sorted(ROOT.glob("src/*/*.csproj"))
            if ElementTree.parse(path).findtext(".//IsPackable") != "false"]


def without_local_links(page: Path) -> str:
    """A link into the checkout would be dead in a package, so it becomes text that names the file."""
    def replace(match: re.Match[str]) -> str:
        if match[1] is None:
            return match[0]
        file = match[2].partition("#")[0]
        path = (page.parent / file).resolve()
        if not file or str(path.relative_to(ROOT)) in match[1]:
            return match[1]
        return f"{match[1]} (`{path.relative_to(ROOT)}` in the sources)"

    return CODE_OR_LINK.sub(replace, page.read_text(encoding="utf-8"))


def readme(project: Path) -> str:
    """The guide for users, if the README of the project names one."""
    own = project.parent / "README.md"
    facts = ElementTree.parse(project)
    description = facts.findtext(".//Description")
    if not description:
        raise PackagingError(f"{project} has no <Description>. Add one, or set <IsPackable> to false")
    head = f"# {project.stem}\n\n{description}\n\n"
    guide = GUIDE.search(own.read_text(encoding="utf-8"))
    if guide or facts.find(".//PackageTags") is not None:
        page = (project.parent / guide[1]).resolve() if guide else own
        body = without_local_links(page).partition("\n")[2].lstrip()
        return f"{head}```\ndotnet add package {project.stem}\n```\n\n{body}"
    return (f"{head}This package is a part of Barnabas, an event streaming platform that is compatible with Apache "
            "Kafka. Other packages depend on it; applications do not reference it themselves. They use:\n\n"
            "- `Barnabas.Client` to produce, consume and administer,\n- `Barnabas.Streams` for stream processing,\n"
            "- `Barnabas.Client.Testing` for a broker in a test.\n")


def build_libraries(release: Release) -> None:
    folder = ROOT / "out/artifacts/packages"
    for project in projects():
        (folder / "readme" / project.stem).mkdir(parents=True, exist_ok=True)
        (folder / "readme" / project.stem / "README.md").write_text(readme(project), encoding="utf-8")
    solution = folder / "packages.slnx"
    solution.write_text("<Solution>" + "".join(
        f"<Project Path={quoteattr(str(project))} />" for project in projects()) + "</Solution>")
    run("dotnet", "pack", solution, "--configuration", "Release", "-v", "quiet", "--nologo", "-p:BinaryKind=packages",
        "-p:RunAnalyzers=false", "-p:ShouldUnsetParentConfigurationAndPlatform=false",
        f"-p:SourceCommit={release.commit}", f"-p:PackageOutputPath={release.work / 'nuget'}")
    for package in (release.work / "nuget").iterdir():
        shutil.move(package, release.output / package.name)


def build_tool(release: Release, binaries: dict[Architecture, Path], notices: str) -> None:
    """The package barnabas names one package for each architecture, which contains the native binary."""
    choices = ""
    for architecture, binary in binaries.items():
        name, tools = f"barnabas.{architecture.runtime}", f"tools/any/{architecture.runtime}"
        choices += f'<RuntimeIdentifierPackage RuntimeIdentifier="{architecture.runtime}" Id="{name}" />'
        tree = Tree()
        tree.file(f"{tools}/barnabas", binary, 0o755)
        tree.file(f"{tools}/DotnetToolSettings.xml", tool_settings('EntryPoint="barnabas" Runner="executable"', ""))
        tree.file("THIRD-PARTY-NOTICES.txt", notices)
        pack_tool(release, name, "DotnetToolRidPackage", tree)
    tree = Tree()
    tree.file("tools/net10.0/any/DotnetToolSettings.xml",
              tool_settings("", f"<RuntimeIdentifierPackages>{choices}</RuntimeIdentifierPackages>"))
    pack_tool(release, "barnabas", "DotnetTool", tree)


def tool_settings(command: str, rest: str) -> str:
    commands = f'<Commands><Command Name="barnabas" {command} /></Commands>'
    return f'<DotNetCliTool Version="2">{commands}{rest}</DotNetCliTool>'


def pack_tool(release: Release, name: str, kind: str, tree: Tree) -> None:
    tree.file("README.md", HERE / "tool/README.md")
    tree.file("icon.png", HERE / "icon.png")
    tree.file(f"{name}.nuspec", (HERE / "tool/tool.nuspec").read_text().format(
        name=name, version=release.version, description=f"{SUMMARY}.", kind=kind))
    tree.write(release.work / name)
    run("dotnet", "pack", f"{name}.nuspec", "--output", release.output, cwd=release.work / name)
