# scripts/building/build-docs adds the pages, and the navigation from README.md in this folder.
site_name: Aether
theme:
  name: material
  # The site asks no other host for anything.
  font: false
  features: [content.code.copy, navigation.indexes, navigation.top, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: indigo}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: indigo}
use_directory_urls: false
markdown_extensions:
  - pymdownx.superfences
  - toc: {permalink: true}
validation:
  links: {anchors: warn, unrecognized_links: warn, absolute_links: warn}
strict: true
