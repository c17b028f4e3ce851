# Scrapes the brokers in docker-compose.yml. For other brokers, list their admin servers (admin.listener, admin.port).
global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: gregor
    static_configs:
      - targets: ['gregor-1:9644', 'gregor-2:9644', 'gregor-3:9644']
