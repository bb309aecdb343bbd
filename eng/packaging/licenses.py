"""The licences of everything that is linked into the binary, collected from the packages that it is built from."""

import json
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

from release import PROJECT, ROOT, PackagingError, run

PAGES = "src/Barnabas.WebConsole/web"
RUNTIME_PACKS = ("Microsoft.NETCore.App.Runtime.NativeAOT.", "Microsoft.AspNetCore.App.Runtime.")
# Their static archives are linked by NativeCodecs.targets.
DEBIAN_PACKAGES = ("libzstd-dev", "liblz4-dev", "libsnappy-dev", "libstdc++6")
# Packages that have only a link to their licence.
UNDECLARED = {"k4os.compression.lz4": "MIT"}
HEAD = """Barnabas is licensed under the Apache License 2.0. Its binary contains the following software of others.
The GNU C++ library is linked under the GCC Runtime Library Exception.
"""


def third_party_notices(runtime: str) -> str:
    assets = restore(runtime)
    folders = [Path(folder) for folder in assets["packageFolders"]]
    sections: dict[str, str] = {}
    [framework] = assets["project"]["frameworks"].values()
    for pack in framework["downloadDependencies"]:
        if pack["name"].startswith(RUNTIME_PACKS):
            name = f"{pack['name']}/{pack['version'].strip('[]').split(',')[0]}"
            sections[name] = "\n".join(map(read, notice_files(find(folders, name))))
    if len(sections) != len(RUNTIME_PACKS):
        raise PackagingError(f"expected the licences of {RUNTIME_PACKS}, but found {list(sections)}")

    runtime_license = next(iter(sections.values()))
    end = "SOFTWARE.\n"
    mit = runtime_license[runtime_license.index("Permission is hereby"):runtime_license.index(end) + len(end)]
    for target in assets["targets"].values():
        for name, library in target.items():
            if library["type"] == "package" and any(not file.endswith("_._") for file in library.get("runtime", ())):
                sections[name] = package_license(find(folders, name), mit)

    for package in DEBIAN_PACKAGES:
        path = Path("/usr/share/doc", package, "copyright")
        if not path.exists():
            raise PackagingError(f"{path} is missing, which has the licence of a linked library. Install {package}, "
                                 "on a system that does not exclude copyright files")
        sections[f"{package}/{run('dpkg-query', '-W', '-f${Version} ', package).split()[0]}"] = read(path)

    sections["The web console"] = run("eng/with-node-modules", PAGES, "node", f"{PAGES}/build/licenses.js", "--print")

    rule = "=" * 79
    return HEAD + "".join(f"\n{rule}\n{name.replace('/', ' ')}\n{rule}\n{text}" for name, text in sections.items())


def restore(runtime: str) -> dict[str, Any]:
    options = [f"-p:RuntimeIdentifier={runtime}", "-p:BinaryKind=native"]
    path = run("dotnet", "msbuild", PROJECT, "-t:Restore", "-getProperty:ProjectAssetsFile", *options)
    return dict(json.loads(read(ROOT / path.strip())))


def package_license(folder: Path, mit: str) -> str:
    [specification] = folder.glob("*.nuspec")
    metadata = ElementTree.parse(specification).getroot()[0]
    facts = {element.tag.partition("}")[2]: element for element in metadata}
    holder = facts["copyright"].text if "copyright" in facts else f"Copyright (c) {facts['authors'].text}"
    name = facts["license"].text or "" if "license" in facts else UNDECLARED.get(folder.parent.name, "")
    texts = [read(file) for file in notice_files(folder)]
    if "license" in facts and facts["license"].get("type") == "file":
        texts = list(dict.fromkeys([read(folder / name), *texts]))
    elif name == "MIT":
        texts.insert(0, f"MIT License\n\n{mit}")
    elif name == "BSD-3-Clause":
        # Debian's copy is the original, which names the University of California.
        terms = read(Path("/usr/share/common-licenses/BSD")).partition("\n\n")[2]
        texts.insert(0, terms.replace("University", "copyright holder").replace("REGENTS", "COPYRIGHT HOLDERS"))
    elif name == "Apache-2.0":
        texts.insert(0, "Apache License 2.0, the same as that of Barnabas.\n")
    else:
        raise PackagingError(f"{folder} has the licence '{name}', which package_license in {__file__} does not know. "
                             "Check that it may be linked in, and add its text there")
    return "\n".join([f"{holder}\n", *texts])


def find(folders: list[Path], name: str) -> Path:
    return next(folder / name.lower() for folder in folders if (folder / name.lower()).is_dir())


def notice_files(folder: Path) -> list[Path]:
    return sorted(file for file in folder.iterdir() if file.name.upper().startswith(("LICENSE", "NOTICE", "THIRD")))


def read(path: Path) -> str:
    return path.read_text(encoding="utf-8-sig", errors="replace")
