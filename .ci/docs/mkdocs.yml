# The manual as a site that works from file://, without a network. `make docs` builds it.
# The navigation comes from docs/README.md: see hooks.py.
site_name: causeway
docs_dir: ../../docs
site_dir: ../../bin/docs
hooks: [hooks.py]

strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

exclude_docs: |
  # Parts of the theme that the site does not use.
  *.map
  /sitemap.xml
  /assets/javascripts/lunr/

theme:
  name: material
  custom_dir: theme
  font: false # web fonts need a network
  features: [content.code.copy, navigation.footer, navigation.tabs, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}
extra_css: [manual.css]

plugins:
  - search:
      separator: '[\s\-,:;!?=\[\]()"`/]+|\.(?!\d)' # so that read_cache finds limits.read_cache
  - offline

extra:
  # Browsers start no web worker from file://, so the search needs this shim. It is an unchanged copy of shim/index.js
  # from the npm package iframe-worker. Without a local copy, the offline plugin would load it from the internet.
  polyfills: [third_party/iframe-worker-1.0.4.js]

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # the anchors that GitHub makes
