# build.py adds the pages and their navigation.
site_name: Parley
site_description: Find bugs in distributed protocols, and see the run that causes each one.
use_directory_urls: false # so that the pages also open from a folder
theme:
  name: material
  font: false # nothing is loaded from other hosts
  features: [navigation.tabs, navigation.top, search.highlight]
  palette:
    primary: blue grey
extra_css: [site.css]
plugins: [search]
markdown_extensions:
  - sane_lists
  - pymdownx.superfences
  - pymdownx.highlight:
      extend_pygments_lang:
        - { name: console, lang: bash } # these blocks have no prompts
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } } # GitHub's anchors
