"""Source Link: tells debuggers where the sources of the NuGet packages are on the web."""

import json
import re
from pathlib import Path
from xml.sax.saxutils import escape

from release import ROOT, PackagingError, run, source_commit

# A user name and a token before the host must not reach the packages.
REMOTE = re.compile(r"(?:https://(?:[^/]*@)?(?P<host>[\w.:-]+)/|git@(?P<ssh>[\w-]+\.[\w.-]+):)"
                    r"(?P<path>[\w./-]+?)(?:\.git)?/?")
FOLDER = ROOT / "out/artifacts/packages"


def web_address(remote: str) -> str | None:
    match = REMOTE.fullmatch(remote)
    return f"https://{match['host'] or match['ssh']}/{match['path']}" if match else None


def repository(given: str | None) -> str | None:
    """The address that was given, or else that of the origin. None if the sources are not known to be there."""
    committed = (commit := source_commit()) and not commit.endswith(".dirty")
    if given is None:
        origin = run("git", "config", "--default=", "--get", "remote.origin.url") if committed else ""
        return web_address(origin.strip())
    if not web_address(given):
        raise PackagingError("--repository must have the form https://HOST/OWNER/NAME")
    if not committed:
        raise PackagingError("--repository needs a git checkout without changes. Commit them, or leave it out")
    return web_address(given)


def write_if_changed(path: Path, content: str) -> None:
    """A newer file would recompile all projects."""
    if not path.exists() or path.read_text() != content:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)


def configure(address: str | None) -> None:
    """Writes the properties that NuGet.props imports."""
    properties = {}
    if address:
        commit = run("git", "rev-parse", "HEAD").strip()
        # GitHub, GitLab, Bitbucket and Gitea all serve this form.
        write_if_changed(FOLDER / "source-link.json", json.dumps({"documents": {"/_/*": f"{address}/raw/{commit}/*"}}))
        properties = {"RepositoryType": "git", "RepositoryUrl": address, "RepositoryCommit": commit,
                      "SourceLink": "$(MSBuildThisFileDirectory)source-link.json"}
    elements = "".join(f"<{name}>{escape(value)}</{name}>" for name, value in properties.items())
    write_if_changed(FOLDER / "SourceLink.props", f"<Project><PropertyGroup>{elements}</PropertyGroup></Project>")
