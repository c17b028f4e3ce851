# Three Gregor brokers. Kafka clients connect to 127.0.0.1:29092,127.0.0.1:29093,127.0.0.1:29094 from the host, and to
# gregor-1:9092,gregor-2:9092,gregor-3:9092 from other containers on the network. `npm run image` builds the image from
# deploy/docker/Dockerfile. `--profile observability` also starts Prometheus (http://127.0.0.1:9090) and Grafana
# (http://127.0.0.1:3000).
# The console, the HTTP interface and the schema registry are at http://127.0.0.1:9644.
#
# A second cluster encrypts all traffic and requires clients to log in. Run `deploy/docker/secured/create-secrets.sh`,
# then `docker-compose up -d secured-1 secured-2 secured-3`. Its console is at https://127.0.0.1:9654.
#
# `--profile standby` adds a cluster for the drill in docs/operate/failover-drill.md. Clients on the host connect to
# 127.0.0.1:29192, and its console is at http://127.0.0.1:9664.
#
# `--profile postgres` adds a database for connectors, as in examples/database-to-lake. Its address is postgres:5432 for
# the brokers, and 127.0.0.1:5432 for the host.
x-broker: &broker
  image: gregor:local
  # The broker must not be PID 1, because the watchdog cannot kill PID 1 from inside the container.
  init: true
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  stop_grace_period: 30s

services:
  gregor-1:
    <<: *broker
    hostname: gregor-1
    ports: ['127.0.0.1:29092:29092', '127.0.0.1:9644:9644']
    volumes:
      - data-1:/var/lib/gregor
      - files:/var/lib/gregor-files
      - ./deploy/docker/broker-1.properties:/etc/gregor/server.properties:ro

  gregor-2:
    <<: *broker
    hostname: gregor-2
    ports: ['127.0.0.1:29093:29093', '127.0.0.1:9645:9644']
    volumes:
      - data-2:/var/lib/gregor
      - files:/var/lib/gregor-files
      - ./deploy/docker/broker-2.properties:/etc/gregor/server.properties:ro

  gregor-3:
    <<: *broker
    hostname: gregor-3
    ports: ['127.0.0.1:29094:29094', '127.0.0.1:9646:9644']
    volumes:
      - data-3:/var/lib/gregor
      - files:/var/lib/gregor-files
      - ./deploy/docker/broker-3.properties:/etc/gregor/server.properties:ro

  secured-1:
    <<: *broker
    profiles: [secured]
    hostname: secured-1
    environment: { NODE_ID: 1, EXTERNAL_PORT: 39092 }
    ports: ['127.0.0.1:39092:39092', '127.0.0.1:9654:9644']
    volumes:
      - secured-1:/var/lib/gregor
      - ./deploy/docker/secured/server.properties:/etc/gregor/server.properties:ro
      - ./deploy/docker/secured/secrets/brokers:/etc/gregor/secrets:ro

  secured-2:
    <<: *broker
    profiles: [secured]
    hostname: secured-2
    environment: { NODE_ID: 2, EXTERNAL_PORT: 39093 }
    ports: ['127.0.0.1:39093:39093', '127.0.0.1:9655:9644']
    volumes:
      - secured-2:/var/lib/gregor
      - ./deploy/docker/secured/server.properties:/etc/gregor/server.properties:ro
      - ./deploy/docker/secured/secrets/brokers:/etc/gregor/secrets:ro

  secured-3:
    <<: *broker
    profiles: [secured]
    hostname: secured-3
    environment: { NODE_ID: 3, EXTERNAL_PORT: 39094 }
    ports: ['127.0.0.1:39094:39094', '127.0.0.1:9656:9644']
    volumes:
      - secured-3:/var/lib/gregor
      - ./deploy/docker/secured/server.properties:/etc/gregor/server.properties:ro
      - ./deploy/docker/secured/secrets/brokers:/etc/gregor/secrets:ro

  standby-1:
    <<: *broker
    profiles: [standby]
    hostname: standby-1
    environment: { NODE_ID: 1, EXTERNAL_PORT: 29192 }
    ports: ['127.0.0.1:29192:29192', '127.0.0.1:9664:9644']
    volumes:
      - standby-1:/var/lib/gregor
      - files:/var/lib/gregor-files
      - ./deploy/docker/standby.properties:/etc/gregor/server.properties:ro

  standby-2:
    <<: *broker
    profiles: [standby]
    hostname: standby-2
    environment: { NODE_ID: 2, EXTERNAL_PORT: 29193 }
    ports: ['127.0.0.1:29193:29193', '127.0.0.1:9665:9644']
    volumes:
      - standby-2:/var/lib/gregor
      - files:/var/lib/gregor-files
      - ./deploy/docker/standby.properties:/etc/gregor/server.properties:ro

  standby-3:
    <<: *broker
    profiles: [standby]
    hostname: standby-3
    environment: { NODE_ID: 3, EXTERNAL_PORT: 29194 }
    ports: ['127.0.0.1:29194:29194', '127.0.0.1:9666:9644']
    volumes:
      - standby-3:/var/lib/gregor
      - files:/var/lib/gregor-files
      - ./deploy/docker/standby.properties:/etc/gregor/server.properties:ro

  postgres:
    profiles: [postgres]
    image: postgres:15.14
    restart: unless-stopped
    # The Postgres source needs logical decoding.
    command: [postgres, -c, wal_level=logical]
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: example-password, POSTGRES_DB: shop }
    ports: ['127.0.0.1:5432:5432']
    volumes:
      - postgres:/var/lib/postgresql/data

  prometheus:
    profiles: [observability]
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    ports: ['127.0.0.1:9090:9090']
    volumes:
      - metrics:/prometheus
      - ./deploy/prometheus:/etc/prometheus:ro

  grafana:
    profiles: [observability]
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    ports: ['127.0.0.1:3000:3000']
    environment:
      # Grafana listens only on this machine and gives anonymous users read-only access.
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_AUTH_DISABLE_LOGIN_FORM: 'true'
      GF_AUTH_BASIC_ENABLED: 'false'
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: 'true'
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./deploy/grafana/dashboards:/var/lib/grafana/dashboards:ro

volumes:
  data-1:
  data-2:
  data-3:
  files:
  secured-1:
  secured-2:
  secured-3:
  standby-1:
  standby-2:
  standby-3:
  postgres:
  metrics:
