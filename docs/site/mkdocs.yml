# The manual as a site; docs/site/build builds it. Its pages request nothing from other hosts, so there is no
# 'repo_url', no web font and no 'offline' plugin.
site_name: Holdfast
site_description: A distributed lock and lease service, with a chaos harness and a linearizability checker
docs_dir: ..
site_dir: ../../target/site
use_directory_urls: false
exclude_docs: |
  /site/*
  !/site/manual.*
  /src/
  /pom.xml
  target/
  *.sh
  /examples/*
  !/examples/README.md
  /spec/*
  !/spec/README.md
hooks: [pages.py]
extra_css: [site/manual.css]
extra_javascript: [site/manual.js]
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
theme:
  name: material
  font: false
  icon:
    logo: material/lock
  features: [content.code.copy, navigation.footer, navigation.tabs, navigation.sections, navigation.top, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: blue grey}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: blue grey}
plugins:
  - search:
      separator: '[\s\-,:!=\[\]()"`/@]+'
      pipeline: [trimmer, stopWordFilter] # No stemmer: the theme searches for prefixes, which a stem would not match.
markdown_extensions:
  - md_in_html
  - pymdownx.superfences
  - tables
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
nav:
  - Overview:
      - Quick start: quick-start.md
      - All pages: README.md
      - guarantees.md
      - comparison.md
      - glossary.md
      - changelog.md
      - Performance:
          - performance.md
          - generated/performance.md
          - generated/performance-usage.md
          - generated/performance-burst.md
          - generated/performance-zones.md
          - generated/performance-links.md
      - Evidence:
          - evidence.md
          - generated/nightly.md
          - generated/chaos-comparison.md
          - generated/planted-bugs.md
          - generated/mutants.md
  - Take a lock:
      - Tutorials:
          - tutorials/protect-an-update.md
          - tutorials/scheduled-job.md
      - Clients:
          - client.md
          - integrations/spring.md
          - python.md
          - go.md
          - node.md
          - generated/cli.md
          - http-api.md
      - Guides:
          - clients.md
          - periods.md
          - examples/README.md
          - migration.md
      - Integrations:
          - integrations/shedlock.md
          - integrations/jdbc.md
          - integrations/liquibase.md
          - integrations/observability.md
          - integrations/testcontainers.md
      - Reference:
          - integrations/spring-reference.md
          - generated/limits.md
          - writing-a-client.md
          - stream-protocol.md
  - Run a cluster:
      - Deploying:
          - install.md
          - kubernetes.md
          - embedding.md
          - security.md
          - proxies.md
      - Operating:
          - monitoring.md
          - operations.md
          - upgrading.md
          - troubleshooting.md
          - console.md
      - Reference:
          - generated/configuration.md
          - generated/metrics.md
  - Test a lock service:
      - chaos.md
      - Your own service:
          - other-systems.md
          - driver-kit.md
          - driver-protocol.md
          - tutorials/nightly-chaos.md
      - Histories:
          - tutorials/invalid-run.md
          - checker.md
      - Reference:
          - chaos-reference.md
          - checker-reference.md
  - Internals:
      - architecture.md
      - internals/decisions.md
      - internals/raft.md
      - generated/raft-scenarios.md
      - internals/storage.md
      - internals/transport.md
      - internals/simulator.md
      - spec/README.md
      - internals/releasing.md
