"""From the manual, as GitHub shows it, to the input of MkDocs."""
import posixpath
import re
from pathlib import Path

Navigation = list[dict[str, "str | Navigation"]]


def navigation(root: Path) -> Navigation:
    """The headings and links of docs/README.md, which must list every page."""
    top: Navigation = [{"Home": "README.md"}, {"Contents": "docs/README.md"}]
    part = section = top
    listed = {"README.md", "docs/README.md"}
    index = (root / "docs/README.md").read_text()
    for level, heading, title, target in re.findall(r"^(###?) (.+)|\[([^]]+)\]\(([\w./-]+\.md)\)", index, re.MULTILINE):
        if heading:
            section = []
            (top if level == "##" else part).append({heading: section})
            part = section if level == "##" else part
        elif (page := posixpath.normpath(f"docs/{target}")) not in listed:
            listed.add(page)
            section.append({title.replace("`", ""): page})
    unlisted = sorted({page.relative_to(root).as_posix() for page in root.rglob("*.md")} - listed)
    if unlisted:
        raise ValueError(f"docs/README.md: add a link to {', '.join(unlisted)}")
    return top


def for_python_markdown(text: str) -> str:
    """That dialect indents a list item's blocks by four, and needs no escape for a bar in a table's code."""
    lines: list[str] = []
    indent = 0  # of the present list item's content
    is_code = False
    for line in text.splitlines():
        is_code ^= line.lstrip().startswith("```")
        if indent and line.startswith(" " * indent):
            line = " " * (4 - indent) + line
        elif line:
            item = None if is_code else re.match(r"(-|\d+\.) ", line)
            if item and indent and lines[-1].strip() == "```":
                lines.append("")
            indent = item.end() if item else 0
        if line.startswith("|") and not is_code:
            line = re.sub(r"`[^`]*`", lambda code: code[0].replace("\\|", "|"), line)
        lines.append(line)
    return "\n".join(lines) + "\n"
