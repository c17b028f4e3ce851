# Alerts on Gregor's metrics (docs/reference/metrics.md). Each alert links to its runbook (docs/runbooks).
# Names, thresholds and severities match docs/reference/health.md. Each rule ends with a comparison to a number,
# because the tests also evaluate each expression without that final comparison.
groups:
  - name: availability
    rules:
      - alert: GregorBrokerDown
        expr: up{job="gregor"} == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'Broker {{ $labels.instance }} does not respond'
          description: 'The process has exited, is frozen or is unreachable. Other brokers take over its partitions, with one replica fewer.'
          runbook_url: docs/runbooks/broker-down.md

      - alert: GregorBrokerFenced
        expr: max by (job) (kafka_controller_kafkacontroller_fencedbrokercount{job="gregor"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} registered brokers are fenced'
          description: 'These brokers send no heartbeats or have not caught up with the metadata, so they lead no partitions.'
          runbook_url: docs/runbooks/broker-fenced.md

      - alert: GregorNoActiveController
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount{job="gregor"}) == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: 'The cluster has no active controller'
          description: 'Metadata cannot change: no leader is elected and no topic is created. Partitions that have a leader continue to work.'
          runbook_url: docs/runbooks/no-active-controller.md

      - alert: GregorSeveralActiveControllers
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount{job="gregor"}) > 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} nodes report that they are the active controller'
          description: 'One node is isolated from the rest, or Prometheus scrapes two clusters as one job.'
          runbook_url: docs/runbooks/several-active-controllers.md

      - alert: GregorOfflinePartitions
        expr: max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount{job="gregor"}) > 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions have no leader'
          description: 'Clients cannot produce to or consume from these partitions until an in-sync or eligible replica returns.'
          runbook_url: docs/runbooks/offline-partitions.md

      - alert: GregorUnderMinIsr
        expr: sum by (job) (kafka_server_replicamanager_underminisrpartitioncount{job="gregor"}) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions reject writes with acks=all'
          description: 'These partitions have fewer in-sync replicas than min.insync.replicas.'
          runbook_url: docs/runbooks/under-min-isr.md

  - name: replication
    rules:
      - alert: GregorUnderReplicated
        expr: sum by (job) (kafka_server_replicamanager_underreplicatedpartitions{job="gregor"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} partitions are under-replicated'
          description: 'These partitions are available, but one more failure may stop their writes or take them offline.'
          runbook_url: docs/runbooks/under-replicated.md

      - alert: GregorIsrFlapping
        expr: >-
          sum by (instance) (increase(kafka_server_replicamanager_isrshrinks_total{job="gregor"}[10m])) > 20
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'ISRs keep shrinking for partitions led by {{ $labels.instance }}'
          description: 'ISRs shrank {{ $value }} times in ten minutes. A follower, its network or its disk is overloaded.'
          runbook_url: docs/runbooks/isr-flapping.md

      - alert: GregorReplicaLag
        expr: max by (job, follower) (gregor_replication_follower_lag_records{job="gregor"}) > 100000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Broker {{ $labels.follower }} lags by {{ $value }} records'
          description: 'The follower cannot keep up with the producers, or is not replicating at all.'
          runbook_url: docs/runbooks/replica-lag.md

      - alert: GregorUncleanElection
        expr: >-
          sum by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total{job="gregor"}[15m])) > 0
        labels: { severity: critical }
        annotations:
          summary: 'An out-of-sync replica became the leader of a partition'
          description: 'Acknowledged records may be lost.'
          runbook_url: docs/runbooks/unclean-election.md

      - alert: GregorTransactionHangs
        expr: max by (job, topic, partition) (kafka_cluster_partition_laststableoffsetlag{job="gregor"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'An open transaction blocks {{ $labels.topic }}-{{ $labels.partition }}'
          description: 'Consumers with read_committed have received no new records for 15 minutes.'
          runbook_url: docs/runbooks/transaction-hangs.md

  - name: quorum
    rules:
      - alert: GregorControllerUnstable
        expr: >-
          max by (job) (increase(kafka_controller_kafkacontroller_newactivecontrollerscount{job="gregor"}[15m])) > 5
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The quorum changed its leader {{ $value }} times in 15 minutes'
          description: 'Metadata cannot change during an election. Slow disks and an unstable network are the usual causes.'
          runbook_url: docs/runbooks/controller-unstable.md

      - alert: GregorQuorumMemberLags
        expr: max by (job, member) (gregor_raft_member_lag_entries{job="gregor"}) > 1000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.member }} is {{ $value }} metadata entries behind'
          description: 'The node is using stale metadata. If it is a voter, it does not contribute to commits.'
          runbook_url: docs/runbooks/quorum-member-lags.md

      - alert: GregorMetadataSlow
        expr: max by (job) (kafka_server_raft_metrics_commit_latency_avg{job="gregor"}) > 500
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Metadata changes take {{ $value }} ms to commit'
          description: 'Leader elections, ISR changes, topic creation and config changes are delayed by the same amount.'
          runbook_url: docs/runbooks/metadata-slow.md

  - name: disks
    rules:
      - alert: GregorLogDirOffline
        expr: kafka_log_logmanager_offlinelogdirectorycount{job="gregor"} > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} log directories of {{ $labels.instance }} are offline'
          description: 'Their disks failed. The broker does not use these directories again until it restarts.'
          runbook_url: docs/runbooks/log-dir-offline.md

      - alert: GregorDiskShort
        expr: gregor_log_dir_short{job="gregor"} > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} rejects records because {{ $labels.dir }} is nearly full'
          description: 'The free space is below log.dir.reserved.bytes.'
          runbook_url: docs/runbooks/disk-short.md

      - alert: GregorDiskFills
        expr: predict_linear(gregor_log_dir_free_bytes{job="gregor"}[1h], 6 * 3600) < 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.dir }} of {{ $labels.instance }} will be full within six hours'
          description: 'The estimate is based on the last hour.'
          runbook_url: docs/runbooks/disk-fills.md

      - alert: GregorBucketFails
        expr: sum by (job, cause) (gregor_tier_failure_causes{job="gregor"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Tiered storage fails for {{ $value }} partitions: {{ $labels.cause }}'
          description: 'Local disks fill up while uploads fail, and consumers of old records are blocked. Run gregor doctor to see the error from the bucket.'
          runbook_url: docs/runbooks/bucket-fails.md

      - alert: GregorUploadsBehind
        expr: max by (job, topic) (gregor_tier_uploads_behind_seconds{job="gregor"}) > 1800
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Uploads of {{ $labels.topic }} have been behind for {{ $value | humanizeDuration }}'
          description: 'Brokers keep each segment until it is uploaded, so their disks are filling up.'
          runbook_url: docs/runbooks/uploads-behind.md

      - alert: GregorLogDamaged
        expr: >-
          sum by (job, instance) (increase(gregor_log_damaged_batches_total{job="gregor"}[1h]))
          + sum by (job, instance) (increase(gregor_metadata_log_losses_total{job="gregor"}[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} found corrupt data on its disks'
          description: 'The broker replicates the data again from other brokers. A disk that corrupted data once may do so again.'
          runbook_url: docs/runbooks/log-damaged.md

      - alert: GregorLogFailed
        expr: gregor_log_failed{job="gregor"} > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot use {{ $value }} of its logs'
          description: 'The logs are corrupt or their disk failed, and they have not been replicated again yet.'
          runbook_url: docs/runbooks/log-failed.md

      - alert: GregorFlushSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le) (rate(gregor_log_flush_seconds_bucket{job="gregor"}[5m]))) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Flushes on {{ $labels.instance }} take {{ $value | humanizeDuration }}'
          description: 'Writes with acks=all are delayed by the same amount.'
          runbook_url: docs/runbooks/flush-slow.md

  - name: load
    rules:
      - alert: GregorEventLoopBusy
        expr: rate(gregor_event_loop_busy_seconds_total{job="gregor"}[5m]) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The event loop of {{ $labels.instance }} is {{ $value | humanizePercentage }} busy'
          description: 'Requests queue up, and latency rises.'
          runbook_url: docs/runbooks/event-loop-busy.md

      - alert: GregorEventLoopDelayed
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le) (rate(gregor_event_loop_delay_seconds_bucket{job="gregor"}[5m]))) > 0.25
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The event loop of {{ $labels.instance }} is delayed by {{ $value | humanizeDuration }}'
          description: 'Requests are delayed by the same amount. The controller may fence a broker that misses its heartbeats.'
          runbook_url: docs/runbooks/event-loop-delayed.md

      - alert: GregorMemoryHigh
        expr: >-
          gregor_memory_bytes{job="gregor",kind="resident"} / ignoring (kind) gregor_memory_limit_bytes{job="gregor"} > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory limit'
          description: 'The kernel kills a process that exceeds its limit.'
          runbook_url: docs/runbooks/memory-high.md

      - alert: GregorProduceFails
        expr: >-
          sum by (job, instance) (rate(kafka_server_brokertopicmetrics_failedproducerequests_total{job="gregor",topic=""}[5m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} rejects {{ $value | humanize }} batches a second'
          description: 'Errors that clients recover from automatically are not counted.'
          runbook_url: docs/runbooks/produce-fails.md

      - alert: GregorFetchFails
        expr: >-
          sum by (job, instance) (rate(kafka_server_brokertopicmetrics_failedfetchrequests_total{job="gregor",topic=""}[5m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot read a log that consumers are fetching'
          description: 'The consumers are blocked until another replica becomes the leader or the log is readable again.'
          runbook_url: docs/runbooks/fetch-fails.md

      - alert: GregorPreferredLeaders
        expr: >-
          max by (job) (kafka_controller_kafkacontroller_preferredreplicaimbalancecount{job="gregor"}) > 0
        for: 30m
        labels: { severity: info }
        annotations:
          summary: '{{ $value }} partitions are not led by their preferred replica'
          description: 'The load may be unbalanced.'
          runbook_url: docs/runbooks/preferred-leaders.md

  - name: queues
    rules:
      - alert: GregorDeadLettersDropped
        expr: >-
          sum by (job, group, topic) (increase(gregor_share_dead_letters_total{job="gregor",outcome="dropped"}[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Share group {{ $labels.group }} is dropping the dead letters of {{ $labels.topic }}'
          description: 'The dead-letter topic does not accept the records. The broker log names the config to set.'
          runbook_url: docs/runbooks/dead-letters-dropped.md

      - alert: GregorQueueStalled
        expr: sum by (job, group, topic, reason) (gregor_share_stalled_partitions{job="gregor",reason!="locks"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Share group {{ $labels.group }} gets no new records from {{ $value }} partitions of {{ $labels.topic }}'
          description: 'The reason is "{{ $labels.reason }}". Adding workers will not help.'
          runbook_url: docs/runbooks/queue-stalled.md

      - alert: GregorQueueExpires
        expr: max by (job, group) (gregor_share_retention_used_ratio{job="gregor"}) > 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'A record of share group {{ $labels.group }} has waited for {{ $value | humanizePercentage }} of retention.ms'
          description: 'Retention also deletes records that have not been delivered yet.'
          runbook_url: docs/runbooks/queue-expires.md

  - name: certificates
    rules:
      - alert: GregorCertificateExpires
        expr: gregor_certificate_days_left{job="gregor"} < 14
        labels: { severity: warning }
        annotations:
          summary: 'The certificate of listener {{ $labels.listener }} on {{ $labels.instance }} expires in {{ $value }} days'
          description: 'Clients cannot connect to this listener after the certificate expires.'
          runbook_url: docs/runbooks/certificate-expires.md
