# Scrapes the three servers and the application of docs/getting-started.md.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: concord
    static_configs:
      - targets: ["127.0.0.1:7901", "127.0.0.1:7902", "127.0.0.1:7903"]
  - job_name: application
    metrics_path: /actuator/prometheus
    static_configs:
      - targets: ["127.0.0.1:8080"]
