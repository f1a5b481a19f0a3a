blank_issues_enabled: true
contact_links:
  - name: Report a vulnerability
    url: https://github.com/concordcache/concord/blob/main/SECURITY.md
    about: Do not open a public issue. SECURITY.md explains how to report a vulnerability privately.
