# The manual as a site. Build it with docs/site/build, which adds the Javadoc.
site_name: Concord
site_description: A strongly consistent cache for Hibernate, Spring Boot, JCache and Jakarta CDI
repo_url: https://github.com/concordcache/concord
edit_uri: edit/main/docs/
site_dir: target/site-manual
use_directory_urls: false
strict: true

theme:
  name: material
  font: false
  features:
    - navigation.tabs
    - navigation.top
    - search.highlight
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Switch to light mode}

plugins:
  - search:
      # So that "Cacheable" finds @Cacheable, and "servers" finds concord.servers.
      separator: '[\s\-@.=()]+'

extra_css:
  - site/style.css

hooks:
  - docs/site/hooks.py

markdown_extensions:
  - tables
  - sane_lists
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      toc_depth: 3
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

nav:
  - Start:
      - Overview: index.md
      - getting-started.md
      - concepts.md
      - migration.md
      - faq.md
  - Guides:
      - Spring Boot: spring-boot.md
      - Hibernate: hibernate.md
      - JCache: jcache.md
      - Annotations in CDI: annotations.md
      - Jakarta EE and Quarkus: frameworks.md
      - transactions.md
      - sessions.md
      - uses.md
      - client.md
  - Production:
      - production.md
      - deploy.md
      - security.md
      - outages.md
      - outbox.md
      - verify.md
      - replicas.md
      - sql-changes.md
      - memory.md
      - shards.md
      - operations.md
      - admin.md
      - tracing.md
      - upgrades.md
  - Reference:
      - settings.md
      - guarantees.md
      - stale-reads.md
      - spring-boot-reference.md
      - hibernate-reference.md
      - jcache-reference.md
      - databases.md
      - bad-inputs.md
      - performance.md
      - api.md
      - Javadoc: javadoc/index.html
      - Changelog: https://github.com/concordcache/concord/blob/main/CHANGELOG.md
  - Internals:
      - architecture.md
      - Design decisions: adr/README.md
      - testing.md
      - faults.md
      - benchmarks.md
      - releases.md
      - Contributing: https://github.com/concordcache/concord/blob/main/CONTRIBUTING.md
