# Temporal with PostgreSQL, its UI, a worker and the HTTP API: for evaluation against a real cluster. Not for production: one node,
# no TLS. `npm run demo` needs none of it. Needs Compose 2.23.1 or later. `npm run test:real` starts it.
# Log in once at http://127.0.0.1:8081 with the token in codec-token to see decrypted recoveries at http://127.0.0.1:8080.
#
#   export REKINDLE_HOME=/etc/rekindle      # holds rekindle.yaml, kubeconfig, codec-keys.json, codec-token and api-tokens.json (mode 0600)
#   (umask 077; openssl rand -hex 24 > $REKINDLE_HOME/database-password)
#   export REKINDLE_USER=$(id -u):$(id -g)  # the owner of these files
#   docker compose up --build
#
# `--profile monitoring` adds Prometheus (http://127.0.0.1:9090), Alertmanager (9093) and Grafana (3000, with the dashboard). REKINDLE_HOME
# must then also hold viewer-token (for scraping) and operator-token (for alerts), both listed in api-tokens.json.
name: rekindle

x-rekindle: &rekindle
  image: rekindle:0.5.0
  build: { context: ., dockerfile: deploy/image/Dockerfile }
  user: ${REKINDLE_USER:?set it to the user and group that may read the files of REKINDLE_HOME}
  depends_on:
    namespace: { condition: service_completed_successfully }
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  init: true
  stop_grace_period: 90s
  restart: unless-stopped
  volumes:
    - ${REKINDLE_HOME:?set it to the folder with rekindle.yaml, kubeconfig, codec-keys.json and api-tokens.json}:/etc/rekindle:ro

x-rekindle-environment: &rekindle-environment
  TEMPORAL_ADDRESS: temporal:7233
  TEMPORAL_NAMESPACE: default
  REKINDLE_CONFIG: /etc/rekindle/rekindle.yaml
  REKINDLE_CODEC_KEYS: /etc/rekindle/codec-keys.json
  # Without a value: taken from your shell if it is set there.
  AWS_ENDPOINT_URL:
  AWS_EC2_METADATA_DISABLED:
  HTTPS_PROXY:
  NO_PROXY:

x-temporal-database: &temporal-database
  DB: postgres12
  DB_PORT: "5432"
  POSTGRES_SEEDS: postgresql
  POSTGRES_USER: temporal

# Runs the job's command until it succeeds, for at most 60 attempts: a server can accept connections before it can serve them.
x-job: &job
  image: temporalio/admin-tools:1.31.0
  entrypoint:
    - /bin/sh
    - -c
    - |
      for attempt in $$(seq 60); do
        /bin/sh -ec "$$0" && exit 0
        echo "Attempt $$attempt of 60 failed; retrying in 3 s."
        sleep 3
      done
      exit 1

secrets:
  database-password: { file: "${REKINDLE_HOME}/database-password" }

configs:
  dynamic-config:
    # See docs/sizing.md.
    content: |
      history.transferProcessorMaxPollRPS:
        - value: 2000
      history.timerProcessorMaxPollRPS:
        - value: 2000
      history.timerProcessorMaxTimeShift:
        - value: 100ms
      matching.enableFairness:
        - value: true

  prometheus:
    content: |
      global: { scrape_interval: 15s }
      rule_files: [/etc/prometheus/rules.yaml]
      alerting:
        alertmanagers: [{ static_configs: [{ targets: ["alertmanager:9093"] }] }]
      scrape_configs:
        - job_name: rekindle-server
          authorization: { credentials_file: /run/rekindle/viewer-token }
          static_configs: [{ targets: ["server:8090"] }]
        - job_name: rekindle-worker
          static_configs: [{ targets: ["worker:9464"] }]
  alertmanager:
    content: |
      route:
        receiver: nobody
        group_by: [alertname, cluster]
        routes: [{ receiver: rekindle, matchers: ['rekindle="true"'] }]
      receivers:
        - name: nobody
        - name: rekindle
          webhook_configs:
            - url: http://server:8090/v1/alerts/alertmanager
              http_config: { authorization: { credentials_file: /run/rekindle/operator-token } }
  grafana-source:
    content: |
      apiVersion: 1
      datasources: [{ name: Prometheus, type: prometheus, url: "http://prometheus:9090", isDefault: true }]
  grafana-dashboards:
    content: |
      apiVersion: 1
      providers: [{ name: rekindle, options: { path: /var/lib/grafana/dashboards } }]

services:
  postgresql:
    image: postgres:16
    environment:
      POSTGRES_USER: temporal
      POSTGRES_PASSWORD_FILE: /run/secrets/database-password
    secrets: [database-password]
    volumes:
      - temporal-data:/var/lib/postgresql/data
    healthcheck:
      # Over TCP: during its first start the image runs a temporary server on the Unix socket only.
      test: [CMD-SHELL, pg_isready -h 127.0.0.1 -U temporal]
      interval: 2s
      timeout: 5s
      retries: 30

  schema:
    <<: *job
    depends_on:
      postgresql: { condition: service_healthy }
    environment: *temporal-database
    user: ${REKINDLE_USER}
    secrets: [database-password]
    command:
      - |
        export SQL_PASSWORD="$$(cat /run/secrets/database-password)"
        sql() { temporal-sql-tool --plugin postgres12 --ep postgresql -u temporal -p 5432 --db "$$@"; }
        for db in temporal temporal_visibility; do
          sql $$db create
          sql $$db setup-schema -v 0.0
        done
        sql temporal update-schema -d /etc/temporal/schema/postgresql/v12/temporal/versioned
        sql temporal_visibility update-schema -d /etc/temporal/schema/postgresql/v12/visibility/versioned

  temporal:
    image: temporalio/server:1.31.0
    depends_on:
      schema: { condition: service_completed_successfully }
    user: ${REKINDLE_USER}
    secrets: [database-password]
    # Temporal reads the password only from its environment. The script is the image's default command.
    command:
      [/bin/sh, -ec, 'export POSTGRES_PWD="$$(cat /run/secrets/database-password)"; exec /etc/temporal/entrypoint.sh']
    environment:
      <<: *temporal-database
      # The server exits if it cannot name its user, and REKINDLE_USER may not be in the image's /etc/passwd.
      USER: temporal
      BIND_ON_IP: 0.0.0.0
      DYNAMIC_CONFIG_FILE_PATH: config/dynamicconfig/rekindle.yaml
    configs:
      - source: dynamic-config
        target: /etc/temporal/config/dynamicconfig/rekindle.yaml
    ports:
      - 127.0.0.1:7233:7233
    healthcheck:
      test: [CMD-SHELL, nc -z 127.0.0.1 7233]
      interval: 2s
      timeout: 5s
      retries: 60

  namespace:
    <<: *job
    depends_on:
      temporal: { condition: service_healthy }
    environment:
      TEMPORAL_ADDRESS: temporal:7233
    command:
      - temporal operator namespace describe -n default || temporal operator namespace create -n default --retention 30d

  ui:
    image: temporalio/ui:2.49.1
    depends_on:
      temporal: { condition: service_healthy }
    environment:
      TEMPORAL_ADDRESS: temporal:7233
      TEMPORAL_CODEC_ENDPOINT: http://127.0.0.1:8081
      # The browser sends its codec server session cookie.
      TEMPORAL_CODEC_INCLUDE_CREDENTIALS: "true"
    ports:
      - 127.0.0.1:8080:8080

  codec-server:
    <<: *rekindle
    # Uses the host network to listen on loopback, where TLS is not required.
    network_mode: host
    command: [codec-server, --token-file=/etc/rekindle/codec-token, --ui-origin=http://127.0.0.1:8080, --port=8081]
    environment:
      REKINDLE_CONFIG: /etc/rekindle/rekindle.yaml
      REKINDLE_CODEC_KEYS: /etc/rekindle/codec-keys.json

  worker:
    <<: *rekindle
    command: [worker]
    environment:
      <<: *rekindle-environment
      REKINDLE_HEALTH_ADDRESS: 0.0.0.0:8088
      REKINDLE_METRICS_ADDRESS: 0.0.0.0:9464
      KUBECONFIG: /etc/rekindle/kubeconfig
      AWS_REGION: ${AWS_REGION:-us-east-1}
      AWS_PROFILE: ${AWS_PROFILE:-}
      AWS_ACCESS_KEY_ID: ${AWS_ACCESS_KEY_ID:-}
      AWS_SECRET_ACCESS_KEY: ${AWS_SECRET_ACCESS_KEY:-}
      AWS_SESSION_TOKEN: ${AWS_SESSION_TOKEN:-}
    healthcheck:
      test:
        [
          CMD,
          node,
          -e,
          "fetch('http://127.0.0.1:8088/readyz').then(r => process.exit(r.ok ? 0 : 1), () => process.exit(1))",
        ]
      interval: 5s
      timeout: 5s
      retries: 30

  server:
    <<: *rekindle
    # The port is published on loopback only.
    command: [server, --behind-proxy]
    environment:
      <<: *rekindle-environment
      REKINDLE_SERVER_ADDRESS: 0.0.0.0:8090
      REKINDLE_API_TOKENS: /etc/rekindle/api-tokens.json
    ports:
      - 127.0.0.1:8090:8090
    healthcheck:
      test:
        [
          CMD,
          node,
          -e,
          "fetch('http://127.0.0.1:8090/readyz').then(r => process.exit(r.ok ? 0 : 1), () => process.exit(1))",
        ]
      interval: 5s
      timeout: 5s
      retries: 30

  prometheus:
    image: prom/prometheus:v3.5.0
    profiles: [monitoring]
    user: ${REKINDLE_USER}
    configs:
      - { source: prometheus, target: /etc/prometheus/prometheus.yml }
    volumes:
      - ./deploy/monitoring/rules.yaml:/etc/prometheus/rules.yaml:ro
      - ${REKINDLE_HOME}/viewer-token:/run/rekindle/viewer-token:ro
    tmpfs: ["/prometheus:mode=1777"]
    ports:
      - 127.0.0.1:9090:9090

  alertmanager:
    image: prom/alertmanager:v0.28.1
    profiles: [monitoring]
    user: ${REKINDLE_USER}
    configs:
      - { source: alertmanager, target: /etc/alertmanager/alertmanager.yml }
    volumes:
      - ${REKINDLE_HOME}/operator-token:/run/rekindle/operator-token:ro
    tmpfs: ["/alertmanager:mode=1777"]
    ports:
      - 127.0.0.1:9093:9093

  grafana:
    image: grafana/grafana:12.1.0
    profiles: [monitoring]
    environment:
      # Anonymous read-only access, published on loopback only.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
    configs:
      - { source: grafana-source, target: /etc/grafana/provisioning/datasources/rekindle.yaml }
      - { source: grafana-dashboards, target: /etc/grafana/provisioning/dashboards/rekindle.yaml }
    volumes:
      - ./deploy/monitoring/dashboard.json:/var/lib/grafana/dashboards/rekindle.json:ro
    ports:
      - 127.0.0.1:3000:3000

volumes:
  temporal-data:
