# Unit tests for the alerts. Run them with `promtool test rules`.
rule_files: [alerts.yml]
evaluation_interval: 15s

tests:
  - name: a quick broker restart raises no alert, but a longer outage does
    interval: 15s
    input_series:
      - series: 'up{job="gregor", instance="a:9644"}'
        values: '1 0 1 1 0 0 0 0 0'
    alert_rule_test:
      - eval_time: 30s
        alertname: GregorBrokerDown
      - eval_time: 75s
        alertname: GregorBrokerDown
      - eval_time: 105s
        alertname: GregorBrokerDown
        exp_alerts:
          - exp_labels: { severity: critical, job: gregor, instance: 'a:9644' }
            exp_annotations:
              summary: 'Broker a:9644 does not respond'
              description: 'The process has exited, is frozen or is unreachable. Other brokers take over its partitions, with one replica fewer.'
              runbook_url: docs/runbooks/broker-down.md

  - name: offline partitions are counted once, although every node reports them
    interval: 15s
    input_series:
      - series: 'kafka_controller_kafkacontroller_offlinepartitionscount{job="gregor", instance="a:9644"}'
        values: '3x10'
      - series: 'kafka_controller_kafkacontroller_offlinepartitionscount{job="gregor", instance="b:9644"}'
        values: '3x10'
    alert_rule_test:
      - eval_time: 1m
        alertname: GregorOfflinePartitions
        exp_alerts:
          - exp_labels: { severity: critical, job: gregor }
            exp_annotations:
              summary: '3 partitions have no leader'
              description: 'Clients cannot produce to or consume from these partitions until an in-sync or eligible replica returns.'
              runbook_url: docs/runbooks/offline-partitions.md

  - name: a controller failover raises no alert, but a long time without a controller does
    interval: 5s
    input_series:
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{job="gregor", instance="a:9644"}'
        values: '1 1 0 0 0 0 0 0 0 0 0 0'
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{job="gregor", instance="b:9644"}'
        values: '0 0 0 1 1 0 0 0 0 0 0 0'
    alert_rule_test:
      - eval_time: 20s
        alertname: GregorNoActiveController
      - eval_time: 55s
        alertname: GregorNoActiveController
        exp_alerts:
          - exp_labels: { severity: critical, job: gregor }
            exp_annotations:
              summary: 'The cluster has no active controller'
              description: 'Metadata cannot change: no leader is elected and no topic is created. Partitions that have a leader continue to work.'
              runbook_url: docs/runbooks/no-active-controller.md

  - name: a disk that will fill within six hours raises an alert before it is full
    interval: 5m
    input_series:
      - series: 'gregor_log_dir_free_bytes{job="gregor", instance="a:9644", dir="/data"}'
        values: '1000000000-20000000x40'
      - series: 'gregor_log_dir_free_bytes{job="gregor", instance="b:9644", dir="/data"}'
        values: '1000000000-100000x40'
    alert_rule_test:
      - eval_time: 1h
        alertname: GregorDiskFills
        exp_alerts:
          - exp_labels: { severity: warning, job: gregor, instance: 'a:9644', dir: /data }
            exp_annotations:
              summary: '/data of a:9644 will be full within six hours'
              description: 'The estimate is based on the last hour.'
              runbook_url: docs/runbooks/disk-fills.md

  - name: a single unclean election raises an alert
    interval: 15s
    input_series:
      - series: 'kafka_controller_controllerstats_uncleanleaderelections_total{job="gregor", instance="a:9644"}'
        values: '0x8 1x80'
    alert_rule_test:
      - eval_time: 1m
        alertname: GregorUncleanElection
      - eval_time: 3m
        alertname: GregorUncleanElection
        exp_alerts:
          - exp_labels: { severity: critical, job: gregor }
            exp_annotations:
              summary: 'An out-of-sync replica became the leader of a partition'
              description: 'Acknowledged records may be lost.'
              runbook_url: docs/runbooks/unclean-election.md

  - name: a transaction raises an alert only after it has been open for 15 minutes
    interval: 1m
    input_series:
      - series: 'gregor_cluster_info{job="gregor", instance="a:9644", cluster_id="one"}'
        values: '1x35'
      - series: 'gregor_replication_blocked_offset{job="gregor", instance="a:9644", topic="t", partition="0"}'
        values: '5x10 7x20'
    alert_rule_test:
      - eval_time: 14m
        alertname: GregorTransactionHangs
      - eval_time: 27m
        alertname: GregorTransactionHangs
        exp_alerts:
          - exp_labels: { severity: warning, job: gregor, cluster_id: one, topic: t, partition: '0' }
            exp_annotations:
              summary: 'An open transaction blocks t-0'
              description: 'Consumers with read_committed have received no new records for 15 minutes.'
              runbook_url: docs/runbooks/transaction-hangs.md

  - name: reaching the lock limit raises no alert, but reaching the limit of waiting records does
    interval: 1m
    input_series:
      - series: 'gregor_share_stalled_partitions{job="gregor", instance="a:9644", group="mail", topic="jobs", reason="locks"}'
        values: '4x15'
      - series: 'gregor_share_stalled_partitions{job="gregor", instance="a:9644", group="mail", topic="jobs", reason="waiting-records"}'
        values: '2x15'
    alert_rule_test:
      - eval_time: 5m
        alertname: GregorQueueStalled
      - eval_time: 11m
        alertname: GregorQueueStalled
        exp_alerts:
          - exp_labels: { severity: warning, job: gregor, group: mail, topic: jobs, reason: waiting-records }
            exp_annotations:
              summary: 'Share group mail gets no new records from 2 partitions of jobs'
              description: 'The reason is "waiting-records". Adding workers will not help.'
              runbook_url: docs/runbooks/queue-stalled.md

  - name: a brief bucket failure raises no alert, but a lasting failure raises one that names the cause
    interval: 1m
    input_series:
      - series: 'gregor_tier_failure_causes{job="gregor", instance="a:9644", cause="unavailable"}'
        values: '0 3 3 0x30'
      - series: 'gregor_tier_failure_causes{job="gregor", instance="a:9644", cause="forbidden"}'
        values: '2x35'
      - series: 'gregor_tier_uploads_behind_seconds{job="gregor", instance="a:9644", topic="orders"}'
        values: '0+60x35'
    alert_rule_test:
      - eval_time: 7m
        alertname: GregorBucketFails
        exp_alerts:
          - exp_labels: { severity: warning, job: gregor, cause: forbidden }
            exp_annotations:
              summary: 'Tiered storage fails for 2 partitions: forbidden'
              description: 'Local disks fill up while uploads fail, and consumers of old records are blocked. Run gregor doctor to see the error from the bucket.'
              runbook_url: docs/runbooks/bucket-fails.md
      - eval_time: 29m
        alertname: GregorUploadsBehind
      - eval_time: 34m
        alertname: GregorUploadsBehind
        exp_alerts:
          - exp_labels: { severity: warning, job: gregor, topic: orders }
            exp_annotations:
              summary: 'Uploads of orders have been behind for 34m 0s'
              description: 'Brokers keep each segment until it is uploaded, so their disks are filling up.'
              runbook_url: docs/runbooks/uploads-behind.md

  - name: written dead letters raise no alert, but a dropped dead letter does
    interval: 1m
    input_series:
      - series: 'gregor_share_dead_letters_total{job="gregor", instance="a:9644", group="mail", topic="jobs", outcome="written"}'
        values: '0+5x6'
      - series: 'gregor_share_dead_letters_total{job="gregor", instance="a:9644", group="mail", topic="jobs", outcome="dropped"}'
        values: '0 0 0 0 1 1 1'
    alert_rule_test:
      - eval_time: 3m
        alertname: GregorDeadLettersDropped
      - eval_time: 5m
        alertname: GregorDeadLettersDropped
        exp_alerts:
          - exp_labels: { severity: warning, job: gregor, group: mail, topic: jobs }
            exp_annotations:
              summary: 'Share group mail is dropping the dead letters of jobs'
              description: 'The dead-letter topic does not accept the records. The broker log names the config to set.'
              runbook_url: docs/runbooks/dead-letters-dropped.md
