"""The checks of tools/site fire on a faulty manual, and only on one."""
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools/site"))
import gallery
import links
import pages


class Site(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "docs").mkdir()

    def write(self, name, text=""):
        (self.root / name).write_text(text)
        return self.root / name

    def test_navigation_follows_the_index(self):
        self.write("docs/README.md", "## One\n[A](a.md)\n### Inner\n[B](b.md), [again](a.md)\n## Two\n[C](../c.md)")
        self.write("docs/a.md")
        self.assertEqual(pages.navigation(self.root)[2:],
                         [{"One": [{"A": "docs/a.md"}, {"Inner": [{"B": "docs/b.md"}]}]}, {"Two": [{"C": "c.md"}]}])
        self.write("docs/new.md")
        with self.assertRaisesRegex(ValueError, "add a link to docs/new.md$"):
            pages.navigation(self.root)

    def test_only_broken_links_are_reported(self):
        self.write("index.html", '<h1 id="top"><a href="#top"><a href="docs/a.html"><a href="mailto:a">')
        self.write("docs/a.html", '<a href="../#top"><a href="../index.html#end"><a href="#top"><img src="b.png">')
        self.assertEqual(links.broken_links(self.root), ["docs/a.html: no such anchor: #top",
                                                         "docs/a.html: no such anchor: ../index.html#end",
                                                         "docs/a.html: no such file: b.png"])

    def test_lists_and_tables_are_adapted_outside_code(self):
        text = "1. a\n\n   b\n\n| `x \\| y` | \\| |\n"
        self.assertEqual(pages.for_python_markdown(text), "1. a\n\n    b\n\n| `x | y` | \\| |\n")
        self.assertEqual(pages.for_python_markdown(f"```\n{text}```\n"), f"```\n{text}```\n")

    def test_a_flaw_needs_a_counterexample_or_an_admission(self):
        def link(text):
            shutil.rmtree(self.root / "traces", ignore_errors=True)
            page = self.write("flaws.md", text)
            gallery.link_traces(page, Path("/bin/sh"), self.root)
            return page.read_text()

        text = "### `a`\nbuild/parley -c \\\n 'mkdir out; echo run >out/x.html; exit 1'\n### `b`\nbuild/parley -c :\n"
        with self.assertRaisesRegex(ValueError, "command of b exits 0"):
            link(text)
        self.assertEqual(link(text + gallery.KNOWN_MISS).count("](traces/"), 1)
        self.assertEqual((self.root / "traces/a.html").read_text(), "run\n")


if __name__ == "__main__":
    unittest.main()
