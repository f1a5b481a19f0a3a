"""MkDocs hooks that let the same Markdown work in the repository and on the site. Each warning fails the strict build."""

import logging
import os
import re
from html.parser import HTMLParser
from pathlib import Path
from typing import Optional
from urllib.parse import unquote, urlsplit

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from mkdocs.structure.nav import Navigation
from mkdocs.structure.pages import Page

LOG = logging.getLogger("mkdocs.plugins.concord")
ROOT = Path(__file__).resolve().parents[2]
JAVADOC = ROOT / "target/reports/apidocs"
RELATIVE_LINK = re.compile(r"\]\(([^)#:\s]+)(#[^)\s]*)?\)")
IMAGES = {".png", ".svg"}

# MkDocs would list every design decision as missing from the navigation; on_nav checks the other pages.
logging.getLogger("mkdocs.structure.nav").setLevel(logging.WARNING)


def on_files(files: Files, config: MkDocsConfig) -> Files:
    """Adds the Javadoc, and leaves out the files that build the site."""
    for name in ("site/build", "site/hooks.py", "site/overview.html"):
        files.remove(files.get_file_from_path(name))
    for path in sorted(JAVADOC.rglob("*")):
        if path.is_file():
            file = File(f"javadoc/{path.relative_to(JAVADOC).as_posix()}", config.docs_dir, config.site_dir, False)
            if not file.is_documentation_page():
                file.abs_src_path = str(path)
                files.append(file)
    return files


def on_nav(nav: Navigation, config: MkDocsConfig, files: Files) -> Navigation:
    """Reports pages that readers could not find. The design decisions have their own index."""
    listed = {page.file.src_uri for page in nav.pages}
    for file in files.documentation_pages():
        if file.src_uri not in listed and not file.src_uri.startswith("adr/"):
            LOG.warning("docs/%s is missing from the navigation in mkdocs.yml", file.src_uri)
    return nav


def on_page_markdown(markdown: str, page: Page, config: MkDocsConfig, files: Files) -> str:
    """Points links to anything but pages and images, such as examples and manifests, at the repository."""

    def relink(link: re.Match[str]) -> str:
        target = (Path(page.file.abs_src_path).parent / link[1]).resolve()
        is_on_site = target.is_relative_to(ROOT / "docs") and (target.suffix == ".md" or target.suffix in IMAGES)
        if is_on_site or not target.exists():
            return link[0]  # MkDocs reports a missing target
        kind = "tree" if target.is_dir() else "blob"
        return f"]({config.repo_url.rstrip('/')}/{kind}/main/{target.relative_to(ROOT).as_posix()}{link[2] or ''})"

    return RELATIVE_LINK.sub(relink, markdown)


class AnchorCollector(HTMLParser):
    """The ids and the links of a built page."""

    def __init__(self, path: Path) -> None:
        super().__init__()
        self.ids: set[str] = set()
        self.links: set[str] = set()
        self.feed(path.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, Optional[str]]]) -> None:
        for name, value in attrs:
            if value and name == "id":
                self.ids.add(value)
            elif value and name == "href" and tag == "a":
                self.links.add(value)


def on_post_build(config: MkDocsConfig) -> None:
    """Reports links to missing headings, which MkDocs itself checks only since version 1.6."""
    site = Path(config.site_dir)
    pages = {path: AnchorCollector(path) for path in [*site.glob("*.html"), *site.glob("adr/*.html")]}
    for path, page in sorted(pages.items()):
        for link in sorted(page.links):
            url = urlsplit(link)
            target = pages.get(Path(os.path.normpath(path.parent / url.path))) if url.path else page
            if url.fragment and not url.scheme and target and unquote(url.fragment) not in target.ids:
                LOG.warning("%s links to %s, but that heading does not exist", path.relative_to(site), link)
