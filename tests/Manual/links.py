"""Finds links between the files of the checkout whose file or heading does not exist. Other links are not followed."""

import os
import re
from functools import cache
from pathlib import Path

IGNORED = {".git", "bin", "node_modules", "obj", "out", "test-results"}
ALERTS = "eng/packaging/helm/monitoring/alerts.yaml"


def prose(path):
    return re.sub(r"^ *```.*?^ *```", "", path.read_text(encoding="utf-8"), flags=re.DOTALL | re.MULTILINE)


@cache
def anchors(path):
    """As GitHub makes them of the headings."""
    found = []
    for heading in re.findall(r"^#+ (.*)", prose(path), re.MULTILINE):
        anchor = re.sub(r"[^\w\- ]", "", heading.strip().lower()).replace(" ", "-")
        repeats = sum(bool(re.fullmatch(rf"{anchor}(-\d+)?", other)) for other in found)
        found.append(f"{anchor}-{repeats}" if anchor in found else anchor)
    return found


def pages(root):
    for folder, folders, names in os.walk(root):
        folders[:] = sorted(set(folders) - IGNORED)
        yield from (Path(folder, name) for name in sorted(names) if name.endswith(".md"))


def broken(root):
    problems, linked = [], set()
    for page in pages(root):
        for link in re.findall(r"\]\(([^)\s]+)\)", re.sub(r"`[^`\n]*`", "", prose(page))):
            if re.match(r"[a-z]+:", link):
                continue
            name, _, anchor = link.partition("#")
            target = (page.parent / name).resolve() if name else page
            if not target.exists() or (anchor and (target.suffix != ".md" or anchor not in anchors(target))):
                problems.append(f"{page.relative_to(root)}: {link} leads nowhere")
            if target != page:
                linked.add(target)
    alerts = (root / ALERTS).read_text(encoding="utf-8")
    remedies = re.findall(r"runbook_url: (\S+)#(\S+)", alerts)
    problems += [f"{ALERTS}: {name}#{anchor} leads nowhere" for name, anchor in remedies
                 if anchor not in anchors(root / name)]
    if len(remedies) != alerts.count("- alert:"):
        problems.append(f"{ALERTS}: an alert has no link to its remedy")
    return problems + [f"no page links to {page.relative_to(root)}"
                       for page in pages(root / "docs") if page not in linked]
