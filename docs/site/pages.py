"""A hook of MkDocs that adapts pages which are written for the repository's viewer."""

import posixpath
import re
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parents[2]
# Their names in the navigation, and their addresses.
ROOT_PAGES = {
    "README.md": ("quick-start.md", "index.html"),
    "CHANGELOG.md": ("changelog.md", "changelog.html"),
}
# What GitHub reads differently. Fenced code comes first, so that its content stays as it is.
DIFFERENT = re.compile(
    r"(?ms)(?P<fence>^ *```\w*)[^\n]*(?P<block>.*?^ *```)"
    r"|(?P<code>`[^`\n]*`)"
    r"|(?P<nested>^  - )"
    r"|(?P<details>^<details>)"
    r'|(?P<image>^<img src=")docs/'
    r"|\]\((?P<path>[^)#:\s]+)(?P<anchor>#[^)]*)?\)"
)


def repository() -> str:
    """The address of this version's files."""
    pom = ElementTree.parse(ROOT / "pom.xml")
    version = pom.findtext("{*}version", "")
    home = pom.findtext("{*}properties/{*}project.home", "")
    return f"{home}/blob/{'main' if version.endswith('-SNAPSHOT') else 'v' + version}"


def on_files(files: Any, config: Any) -> None:
    """Adds the pages of the root. The README replaces the manual's index as first page."""
    index = files.get_file_from_path("README.md")
    index.dest_uri = "manual.html"
    for name, (page, destination) in ROOT_PAGES.items():
        text = (ROOT / name).read_text(encoding="utf-8")
        file = type(index).generated(config, page, content=text)
        file.dest_uri = destination
        files.append(file)


def address(path: str, page: Any, files: Any) -> str:
    """A file outside the site is linked in the repository. MkDocs reports a missing one."""
    folder = posixpath.dirname(page.file.src_uri)
    source = "." if page.file.generated_by else posixpath.join("docs", folder)
    name = posixpath.normpath(posixpath.join(source, path))
    target = ROOT_PAGES[name][0] if name in ROOT_PAGES else posixpath.relpath(name, "docs")
    file = files.get_file_from_path(target)
    if (file and file.inclusion.is_included()) or not (ROOT / name).exists():
        return posixpath.relpath(target, folder or ".")
    return f"{repository()}/{name}"


def on_page_markdown(markdown: str, page: Any, files: Any, **_: object) -> str:
    def adapt(found: re.Match[str]) -> str:
        if found["fence"]:  # The words after its language are for the documents' tests.
            return found["fence"] + found["block"]
        if found["code"]:
            return found["code"].replace(r"\|", "|")
        if found["nested"]:
            return "    - "
        if found["details"]:
            return '<details markdown="1">'
        if found["image"]:
            return found["image"]
        return f"]({address(found['path'], page, files)}{found['anchor'] or ''})"

    if page.file.src_uri == "quick-start.md":
        page.meta["search"] = {"boost": 1.5}
    elif page.ancestors and page.ancestors[-1].title in ("Internals", "Overview"):
        page.meta["search"] = {"boost": 0.4}  # Instructions come first in the search.
    return DIFFERENT.sub(adapt, markdown)
