"""A hook of MkDocs that adapts pages which are written for the repository's viewer."""

import posixpath
import re
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parents[2]
# What GitHub reads differently. Fenced code comes first, so that its content stays as it is.
DIFFERENT = re.compile(
    r"(?ms)(?P<fence>^ *```\w*)[^\n]*(?P<block>.*?^ *```)"
    r"|(?P<code>`[^`\n]*`)"
    r"|(?P<nested>^  - )"
    r"|\]\((?P<path>[^)#:\s]+)(?P<anchor>#[^)]*)?\)"
)


def repository() -> str:
    """The address of this version's files."""
    pom = ElementTree.parse(ROOT / "pom.xml")
    version = pom.findtext("{*}version", "")
    home = pom.findtext("{*}properties/{*}project.home", "")
    return f"{home}/blob/{'main' if version.endswith('-SNAPSHOT') else 'v' + version}"


def address(path: str, page: Any, files: Any) -> str:
    """A file outside the site is linked in the repository. MkDocs reports a missing one."""
    target = posixpath.normpath(posixpath.join(posixpath.dirname(page.file.src_uri), path))
    file = files.get_file_from_path(target)
    if (file and file.inclusion.is_included()) or not (ROOT / "docs" / target).exists():
        return path
    return f"{repository()}/{posixpath.normpath('docs/' + target)}"


def on_page_markdown(markdown: str, page: Any, files: Any, **_: object) -> str:
    def adapt(found: re.Match[str]) -> str:
        if found["fence"]:  # The words after its language are for the documents' tests.
            return found["fence"] + found["block"]
        if found["code"]:
            return found["code"].replace(r"\|", "|")
        if found["nested"]:
            return "    - "
        return f"]({address(found['path'], page, files)}{found['anchor'] or ''})"

    if page.ancestors and page.ancestors[-1].title in ("Internals", "Overview"):
        page.meta["search"] = {"boost": 0.4}  # Instructions come first in the search.
    return DIFFERENT.sub(adapt, markdown)
