"""MkDocs hooks that let the same Markdown files work on GitHub and in the offline site.

docs/README.md gives the navigation. A link that leaves docs/ leads to a copy of its target inside the site: a page if
the table of contents lists the target, and plain text otherwise. A link to a folder leads to the repository.
"""

import os
import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
REPOSITORY = "https://github.com/causeway-sync/causeway/blob/main/"

ENTRY = re.compile(r"^- \[(.+?)\]\((.+?)\)", re.MULTILINE)
FENCE = re.compile(r"(^ *```.*?^ *```$)", re.MULTILINE | re.DOTALL)
LINK = re.compile(r"(\]\(|^\[[^]]+\]: )([^)#\s]+)(#[^)\s]*)?", re.MULTILINE)
BLOCK = re.compile(r"- |1\. |\|")


def contents() -> dict[str, dict[str, Path]]:
    """Returns the sections of the table of contents, each with its pages by title."""
    sections = (DOCS / "README.md").read_text(encoding="utf-8").split("\n## ")[1:]
    return {
        text.splitlines()[0]: {title: (DOCS / link).resolve() for title, link in ENTRY.findall(text)}
        for text in sections
    }


def site_path(source: Path) -> str:
    if source.is_relative_to(DOCS):
        return source.relative_to(DOCS).as_posix()
    # MkDocs leaves out a folder whose name begins with a dot, such as .ci.
    return "repository/" + source.relative_to(ROOT).as_posix().removeprefix(".")


def on_config(config: MkDocsConfig) -> None:
    config.nav = [{"Contents": "README.md"}]
    for section, pages in contents().items():
        config.nav.append({section: [{title: site_path(page)} for title, page in pages.items()]})
    # The error page and the sitemap need a server, and the sitemap's date would make each build differ.
    config.theme.static_templates.clear()


def on_files(files: Files, config: MkDocsConfig) -> None:
    pages = [DOCS / "README.md", *(page for section in contents().values() for page in section.values())]

    def put(path: str, content: str | bytes) -> None:
        if existing := files.get_file_from_path(path):
            files.remove(existing)
        files.append(File.generated(config, path, content=content))

    def relink(page: Path, link: re.Match[str]) -> str:
        opening, address, anchor = link.groups("")
        base = ROOT if address.startswith(REPOSITORY) else page.parent
        target = (base / address.removeprefix(REPOSITORY)).resolve()
        if not target.exists() or not target.is_relative_to(ROOT):
            return link[0]  # another site, or a broken link that MkDocs will report
        if target.is_dir():
            return opening + REPOSITORY + target.relative_to(ROOT).as_posix()
        path = site_path(target)
        if target not in pages and not target.is_relative_to(DOCS):
            path, anchor = path + ".txt", ""
            put(path, target.read_bytes())
        return opening + os.path.relpath(path, Path(site_path(page)).parent) + anchor

    def convert(page: Path) -> str:
        parts = FENCE.split(page.read_text(encoding="utf-8"))
        parts[::2] = [LINK.sub(lambda link: relink(page, link), separate_blocks(prose)) for prose in parts[::2]]
        return "".join(parts)

    for page in pages:
        put(site_path(page), convert(page))


def separate_blocks(prose: str) -> str:
    """Adds the blank line before a list or a table that MkDocs needs and GitHub does not."""
    lines: list[str] = []
    inside = False
    for line in prose.split("\n"):
        if not inside and BLOCK.match(line):
            lines.append("")
            inside = True
        elif not line:
            inside = False
        lines.append(line)
    return "\n".join(lines)
