"""The NuGet packages of all packable projects in src."""

import re
import shutil
from pathlib import Path
from xml.etree import ElementTree
from xml.sax.saxutils import quoteattr

from release import ROOT, PackagingError, Release, run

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
    name = facts.findtext(".//PackageId", project.stem)
    head = f"# {name}\n\n{description}\n\n"
    guide = GUIDE.search(own.read_text(encoding="utf-8"))
    if guide or facts.find(".//PackageTags") is not None:
        page = (project.parent / guide[1]).resolve() if guide else own
        body = without_local_links(page).partition("\n")[2].lstrip()
        return f"{head}```\ndotnet add package {name}\n```\n\n{body}"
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
