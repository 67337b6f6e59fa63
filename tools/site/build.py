#!/usr/bin/env python3
"""Builds the manual as a site in build/site. Fails on an unlisted page, a broken link or a missing anchor."""
import argparse
import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from gallery import link_traces
from links import broken_links
from pages import for_python_markdown, navigation

HERE = Path(__file__).resolve().parent
CHECKOUT = HERE.parents[1]
SITE = CHECKOUT / "build/site"


def build(scratch: Path, program: Path | None) -> None:
    # The checkout's layout, so that the same relative links work in both.
    root = scratch / "pages"
    shutil.copytree(CHECKOUT / "docs", root / "docs")
    for name in ("README.md", "CONTRIBUTING.md", "CHANGELOG.md", "LICENSE", "tools/site/site.css"):
        shutil.copy(CHECKOUT / name, root)
    config = {"INHERIT": str(HERE / "mkdocs.yml"), "docs_dir": str(root), "nav": navigation(root)}
    (scratch / "mkdocs.yml").write_text(json.dumps(config))
    if program:
        link_traces(root / "docs/flaws.md", program.resolve(strict=True), CHECKOUT)
    for page in root.rglob("*.md"):
        page.write_text(for_python_markdown(page.read_text()))
    subprocess.run(["mkdocs", "build", "--strict", "--site-dir", str(SITE)], cwd=scratch, check=True)
    (SITE / "404.html").unlink()  # its links would need the site's address
    if broken := broken_links(SITE):
        raise ValueError("broken links:\n" + "\n".join(broken))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", type=Path, default=CHECKOUT / "build/parley", help="makes the gallery's traces")
    parser.add_argument("--no-traces", action="store_true", help="leave them out; no program is needed")
    options = parser.parse_args()
    try:
        if not shutil.which("mkdocs"):
            raise ValueError("install the packages mkdocs and mkdocs-material")
        with tempfile.TemporaryDirectory() as scratch:
            build(Path(scratch), None if options.no_traces else options.program)
    except (ValueError, OSError, subprocess.CalledProcessError) as error:
        print(f"site: {error}", file=sys.stderr)
        return 2
    print(f"site: {len(list(SITE.rglob('*.html')))} pages in {SITE}, with no broken link")
    return 0


if __name__ == "__main__":
    sys.exit(main())
