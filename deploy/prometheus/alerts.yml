# Alerts on Gregor's metrics (docs/reference/metrics.md). Each alert links to its runbook (docs/runbooks).
# Names, thresholds and severities match docs/reference/health.md. Each rule ends with a comparison to a number,
# because the tests also evaluate each expression without that final comparison.
#
# The rules work under any job name. They keep clusters apart by the labels `job`, `namespace` and `cluster`, and by the
# cluster id that the brokers report. `node` identifies a broker on a host that runs several brokers. Prometheus renames
# that label to `exported_node` if the target has its own `node` label.
groups:
  - name: availability
    rules:
      # One series for each target that is a Gregor node. A target that is down exports no metrics, so the rule
      # remembers it. A target that has never responded can be recognized only by its labels.
      - record: gregor:target
        expr: >-
          group by (cluster, job, namespace, instance, cluster_id) (gregor_cluster_info)
          or on (cluster, job, instance)
          group by (cluster, job, namespace, instance) (gregor_memory_limit_bytes or gregor_host_broker_up)
          or on (cluster, job, instance)
          (last_over_time(gregor:target[1d]) and on (cluster, job, instance) up == 0)
          or on (cluster, job, instance)
          group by (cluster, job, namespace, instance) (up{job=~"(.+/)?gregor"} or up{app_kubernetes_io_name="gregor"})

      # Apache Kafka uses the same kafka_* metric names, so the alerts exclude all targets that are not Gregor nodes.
      - record: gregor:foreign_target
        expr: >-
          group by (job, instance) (last_over_time(up[15m]))
          unless on (job, instance) last_over_time(gregor:target[15m])

      - record: gregor:active_controllers
        expr: >-
          sum by (cluster, job, namespace, cluster_id) (
            kafka_controller_kafkacontroller_activecontrollercount
            * on (cluster, job, instance, node, exported_node) group_left (cluster_id) gregor_cluster_info
            or ignoring (cluster_id)
            (kafka_controller_kafkacontroller_activecontrollercount unless on (job, instance) gregor:foreign_target)
          )

      # Counts the targets of each cluster. The count is 0 for a cluster that was seen in the last day, unless its
      # addresses are still scraped or it has moved to another job. It is also 0 if there is no Gregor target at all.
      - alert: GregorTargetsMissing
        expr: >-
          (
            count by (cluster, job, namespace, cluster_id) (gregor:target)
            or 0 * group by (cluster, job, namespace, cluster_id) (
              (
                last_over_time(gregor:target{cluster_id!=""}[1d])
                or on (cluster, job, namespace) last_over_time(gregor:target[1d])
              )
              unless on (cluster, job, instance) gregor:target
              unless on (cluster_id) gregor:target{cluster_id!=""}
              unless on (cluster, job, namespace, cluster_id) group by (cluster, job, namespace) (gregor:target)
            )
            or on () vector(0)
          ) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'Prometheus has no targets for {{ with $labels.cluster_id }}cluster {{ . }}{{ else }}Gregor{{ end }}'
          description: 'The brokers are gone, or service discovery does not find them. No other alert can fire for this cluster.'
          runbook_url: docs/runbooks/targets-missing.md

      - alert: GregorBrokerDown
        expr: ((up and on (cluster, job, instance) gregor:target) or gregor_host_broker_up) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'Broker {{ $labels.instance }}{{ with $labels.node }} (node {{ . }}){{ end }} does not respond'
          description: 'The process has exited, is frozen or is unreachable. Other brokers take over its partitions, with one replica fewer.'
          runbook_url: docs/runbooks/broker-down.md

      - alert: GregorBrokerFenced
        expr: >-
          max by (cluster, job, namespace) (
            kafka_controller_kafkacontroller_fencedbrokercount
            unless on (job, instance) gregor:foreign_target
          ) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} registered brokers are fenced'
          description: 'These brokers send no heartbeats or have not caught up with the metadata, so they lead no partitions.'
          runbook_url: docs/runbooks/broker-fenced.md

      # New nodes report no cluster id yet, so they may belong to any cluster of their job.
      - alert: GregorNoActiveController
        expr: >-
          (
            gregor:active_controllers
            unless on (cluster, job, namespace) (
              gregor:active_controllers > 0 and on (cluster, job, namespace) gregor:active_controllers{cluster_id=""}
            )
          ) == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: 'The cluster has no active controller'
          description: 'Metadata cannot change: no leader is elected and no topic is created. Partitions that have a leader continue to work.'
          runbook_url: docs/runbooks/no-active-controller.md

      - alert: GregorSeveralActiveControllers
        expr: gregor:active_controllers > 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} nodes report that they are the active controller'
          description: 'One node is isolated from the rest or is frozen.'
          runbook_url: docs/runbooks/several-active-controllers.md

      - alert: GregorOfflinePartitions
        expr: >-
          max by (cluster, job, namespace) (
            kafka_controller_kafkacontroller_offlinepartitionscount
            unless on (job, instance) gregor:foreign_target
          ) > 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions have no leader'
          description: 'Clients cannot produce to or consume from these partitions until an in-sync or eligible replica returns.'
          runbook_url: docs/runbooks/offline-partitions.md

      - alert: GregorUnderMinIsr
        expr: >-
          sum by (cluster, job, namespace) (
            kafka_server_replicamanager_underminisrpartitioncount
            unless on (job, instance) gregor:foreign_target
          ) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions reject writes with acks=all'
          description: 'These partitions have fewer in-sync replicas than min.insync.replicas.'
          runbook_url: docs/runbooks/under-min-isr.md

  - name: replication
    rules:
      - alert: GregorUnderReplicated
        expr: >-
          sum by (cluster, job, namespace) (
            kafka_server_replicamanager_underreplicatedpartitions
            unless on (job, instance) gregor:foreign_target
          ) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} partitions are under-replicated'
          description: 'These partitions are available, but one more failure may stop their writes or take them offline.'
          runbook_url: docs/runbooks/under-replicated.md

      # Stopping a broker shrinks the ISRs of all its partitions at once, so single stops and restarts are ignored.
      # A broker that also restarted twice earlier in the hour is in a crash loop, and does not suppress the alert.
      - alert: GregorIsrFlapping
        expr: >-
          (
            increase(kafka_server_replicamanager_isrshrinks_total[10m])
            and changes(kafka_server_replicamanager_isrshrinks_total[10m]) > 2
            unless on (job, instance) gregor:foreign_target
            unless on (cluster, job, namespace) (
              time() - process_start_time_seconds < 600
              unless changes(process_start_time_seconds[45m] offset 15m) > 1
              and on (cluster, job, instance) gregor:target
            )
          ) > 20
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'ISRs keep shrinking for partitions led by {{ $labels.instance }}'
          description: 'ISRs shrank {{ $value }} times in ten minutes. A follower, its network or its disk is overloaded.'
          runbook_url: docs/runbooks/isr-flapping.md

      # A new replica lags by the whole log, so new replicas are ignored while their leader is copying records to them.
      - alert: GregorReplicaLag
        expr: >-
          max by (cluster, job, namespace, follower) (
            (
              gregor_replication_follower_existing_lag_records
              and ignoring (follower) rate(kafka_server_brokertopicmetrics_reassignmentbytesout_total[5m]) > 0
            )
            or gregor_replication_follower_lag_records
          ) > 100000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Broker {{ $labels.follower }} lags by {{ $value }} records'
          description: 'The follower cannot keep up with the producers, or is not replicating at all.'
          runbook_url: docs/runbooks/replica-lag.md

      # increase() misses what a process counted before its first scrape, so a new process reports its whole count.
      - alert: GregorUncleanElection
        expr: >-
          sum by (cluster, job, namespace) (
            (
              (kafka_controller_controllerstats_uncleanleaderelections_total > 0
                and time() - process_start_time_seconds < 900)
              or increase(kafka_controller_controllerstats_uncleanleaderelections_total[15m])
            ) unless on (job, instance) gregor:foreign_target
          ) > 0
        labels: { severity: critical }
        annotations:
          summary: 'An out-of-sync replica became the leader of a partition'
          description: 'Acknowledged records may be lost.'
          runbook_url: docs/runbooks/unclean-election.md

      # This series gets one sample per evaluation. The alert compares the last two samples, so it notices every advance
      # of the offset, whatever the scrape interval and the evaluation interval are.
      - record: gregor:blocked_offset
        expr: >-
          max by (cluster, job, namespace, cluster_id, topic, partition) (
            gregor_replication_blocked_offset
            * on (cluster, job, instance, node, exported_node) group_left (cluster_id) gregor_cluster_info
          )

      - alert: GregorTransactionHangs
        expr: (idelta(gregor:blocked_offset[10m]) and gregor:blocked_offset) == 0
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
          max by (cluster, job, namespace) (
            increase(kafka_controller_kafkacontroller_newactivecontrollerscount[15m])
            unless on (job, instance) gregor:foreign_target
          ) > 5
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The quorum changed its leader {{ $value }} times in 15 minutes'
          description: 'Metadata cannot change during an election. Slow disks and an unstable network are the usual causes.'
          runbook_url: docs/runbooks/controller-unstable.md

      - alert: GregorQuorumMemberLags
        expr: max by (cluster, job, namespace, member) (gregor_raft_member_lag_entries) > 1000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.member }} is {{ $value }} metadata entries behind'
          description: 'The node is using stale metadata. If it is a voter, it does not contribute to commits.'
          runbook_url: docs/runbooks/quorum-member-lags.md

      - alert: GregorMetadataSlow
        expr: >-
          max by (cluster, job, namespace) (
            kafka_server_raft_metrics_commit_latency_avg
            unless on (job, instance) gregor:foreign_target
          ) > 500
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Metadata changes take {{ $value }} ms to commit'
          description: 'Leader elections, ISR changes, topic creation and config changes are delayed by the same amount.'
          runbook_url: docs/runbooks/metadata-slow.md

  - name: disks
    rules:
      - alert: GregorLogDirOffline
        expr: (kafka_log_logmanager_offlinelogdirectorycount unless on (job, instance) gregor:foreign_target) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} log directories of {{ $labels.instance }} are offline'
          description: 'Their disks failed. The broker does not use these directories again until it restarts.'
          runbook_url: docs/runbooks/log-dir-offline.md

      - alert: GregorDiskShort
        expr: gregor_log_dir_short > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} rejects records because {{ $labels.dir }} is nearly full'
          description: 'The free space is below log.dir.reserved.bytes.'
          runbook_url: docs/runbooks/disk-short.md

      # Without the second operand, the prediction would continue for an hour after a pod is gone.
      - alert: GregorDiskFills
        expr: (predict_linear(gregor_log_dir_free_bytes[1h], 6 * 3600) and gregor_log_dir_free_bytes) < 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.dir }} of {{ $labels.instance }} will be full within six hours'
          description: 'The estimate is based on the last hour.'
          runbook_url: docs/runbooks/disk-fills.md

      - alert: GregorBucketFails
        expr: sum by (cluster, job, namespace, cause) (gregor_tier_failure_causes) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Tiered storage fails for {{ $value }} partitions: {{ $labels.cause }}'
          description: 'Local disks fill up while uploads fail, and consumers of old records are blocked. Run gregor doctor to see the error from the bucket.'
          runbook_url: docs/runbooks/bucket-fails.md

      - alert: GregorUploadsBehind
        expr: max by (cluster, job, namespace, topic) (gregor_tier_uploads_behind_seconds) > 1800
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Uploads of {{ $labels.topic }} have been behind for {{ $value | humanizeDuration }}'
          description: 'Brokers keep each segment until it is uploaded, so their disks are filling up.'
          runbook_url: docs/runbooks/uploads-behind.md

      # A broker usually finds damage while it starts, which is before its first scrape.
      - alert: GregorLogDamaged
        expr: >-
          (
            (gregor_log_damaged_batches_total > 0 and time() - process_start_time_seconds < 3600)
            or increase(gregor_log_damaged_batches_total[1h])
          ) + (
            (gregor_metadata_log_losses_total > 0 and time() - process_start_time_seconds < 3600)
            or increase(gregor_metadata_log_losses_total[1h])
          ) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} found corrupt data on its disks'
          description: 'The broker replicates the data again from other brokers. A disk that corrupted data once may do so again.'
          runbook_url: docs/runbooks/log-damaged.md

      - alert: GregorLogFailed
        expr: gregor_log_failed > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot use {{ $value }} of its logs'
          description: 'The logs are corrupt or their disk failed, and they have not been replicated again yet.'
          runbook_url: docs/runbooks/log-failed.md

      - alert: GregorRecordsMissing
        expr: gregor_log_with_missing_records > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has missing or unreadable records in {{ $value }} of its logs'
          description: 'A segment is missing or unreadable. While this replica leads, consumers skip those records or cannot read them.'
          runbook_url: docs/runbooks/records-missing.md

      - alert: GregorStrayRecords
        expr: gregor_log_stray > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has set aside records in {{ $value }} directories'
          description: 'The records may have been acknowledged, but the cluster continued without them. Run gregor doctor to see the partitions, offsets and paths.'
          runbook_url: docs/runbooks/stray-records.md

      - alert: GregorFlushSlow
        expr: histogram_quantile(0.99, rate(gregor_log_flush_seconds_bucket[5m])) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Flushes on {{ $labels.instance }} take {{ $value | humanizeDuration }}'
          description: 'Writes with acks=all are delayed by the same amount.'
          runbook_url: docs/runbooks/flush-slow.md

  - name: load
    rules:
      - alert: GregorEventLoopBusy
        expr: rate(gregor_event_loop_busy_seconds_total[5m]) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The event loop of {{ $labels.instance }} is {{ $value | humanizePercentage }} busy'
          description: 'Requests queue up, and latency rises.'
          runbook_url: docs/runbooks/event-loop-busy.md

      - alert: GregorEventLoopDelayed
        expr: histogram_quantile(0.99, rate(gregor_event_loop_delay_seconds_bucket[5m])) > 0.25
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The event loop of {{ $labels.instance }} is delayed by {{ $value | humanizeDuration }}'
          description: 'Requests are delayed by the same amount. The controller may fence a broker that misses its heartbeats.'
          runbook_url: docs/runbooks/event-loop-delayed.md

      # The processes of a host share one limit.
      - alert: GregorMemoryHigh
        expr: >-
          sum without (kind, node, exported_node) (gregor_memory_bytes{kind="resident"})
          / max without (node, exported_node) (gregor_memory_limit_bytes) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory limit'
          description: 'The kernel kills a process that exceeds its limit.'
          runbook_url: docs/runbooks/memory-high.md

      - alert: GregorProduceFails
        expr: >-
          (
            rate(kafka_server_brokertopicmetrics_failedproducerequests_total{topic=""}[5m])
            unless on (job, instance) gregor:foreign_target
          ) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} rejects {{ $value | humanize }} batches a second'
          description: 'Errors that clients recover from automatically are not counted.'
          runbook_url: docs/runbooks/produce-fails.md

      - alert: GregorFetchFails
        expr: >-
          (
            rate(kafka_server_brokertopicmetrics_failedfetchrequests_total{topic=""}[5m])
            unless on (job, instance) gregor:foreign_target
          ) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot read a log that consumers are fetching'
          description: 'The consumers are blocked until another replica becomes the leader or the log is readable again.'
          runbook_url: docs/runbooks/fetch-fails.md

      - alert: GregorPreferredLeaders
        expr: >-
          max by (cluster, job, namespace) (
            kafka_controller_kafkacontroller_preferredreplicaimbalancecount
            unless on (job, instance) gregor:foreign_target
          ) > 0
        for: 30m
        labels: { severity: info }
        annotations:
          summary: '{{ $value }} partitions are not led by their preferred replica'
          description: 'The load may be unbalanced.'
          runbook_url: docs/runbooks/preferred-leaders.md

  - name: queues
    rules:
      # A series appears when a leader starts to serve the group, and its first sample may already be above zero.
      - alert: GregorDeadLettersDropped
        expr: >-
          sum by (cluster, job, namespace, group, topic) (
            (
              gregor_share_dead_letters_total{outcome="dropped"} > 0
              unless gregor_share_dead_letters_total offset 15m
              and on (cluster, job, instance) (up offset 15m == 1 or time() - process_start_time_seconds < 900)
            )
            or increase(gregor_share_dead_letters_total{outcome="dropped"}[15m])
          ) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Share group {{ $labels.group }} is dropping the dead letters of {{ $labels.topic }}'
          description: 'The dead-letter topic does not accept the records. The broker log names the config to set.'
          runbook_url: docs/runbooks/dead-letters-dropped.md

      - alert: GregorQueueStalled
        expr: >-
          sum by (cluster, job, namespace, group, topic, reason) (gregor_share_stalled_partitions{reason!="locks"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Share group {{ $labels.group }} gets no new records from {{ $value }} partitions of {{ $labels.topic }}'
          description: 'The reason is "{{ $labels.reason }}". Adding workers will not help.'
          runbook_url: docs/runbooks/queue-stalled.md

      - alert: GregorQueueExpires
        expr: max by (cluster, job, namespace, group) (gregor_share_retention_used_ratio) > 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'A record of share group {{ $labels.group }} has waited for {{ $value | humanizePercentage }} of retention.ms'
          description: 'Retention also deletes records that have not been delivered yet.'
          runbook_url: docs/runbooks/queue-expires.md

  - name: links
    rules:
      - alert: GregorLinkBehind
        expr: max by (cluster, job, namespace, link) (gregor_link_recovery_point_seconds) > 60
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'A failover of link {{ $labels.link }} could lose the last {{ $value | humanizeDuration }}'
          description: 'Run gregor link status to see the cause.'
          runbook_url: docs/runbooks/link-behind.md

      - alert: GregorLinkFails
        expr: >-
          sum by (cluster, job, namespace, link) (gregor_link_problems or gregor_link_partitions{state="stopped"}) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'Link {{ $labels.link }} cannot copy everything'
          description: 'Run gregor link status to see the problem and the next step.'
          runbook_url: docs/runbooks/link-fails.md

      - alert: GregorLinkLostRecords
        expr: sum by (cluster, job, namespace, link, reason) (increase(gregor_link_lost_records_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Records of link {{ $labels.link }} have {{ $labels.reason }}'
          description: 'Run gregor link status to see the partitions and offsets.'
          runbook_url: docs/runbooks/link-lost-records.md

      - alert: GregorLinkSourceWritten
        expr: max by (cluster, job, namespace, link) (gregor_link_source_writes_after_failover) > 0
        labels: { severity: critical }
        annotations:
          summary: 'The old source of link {{ $labels.link }} has records in {{ $value }} partitions that this cluster lacks'
          description: 'Consumers in this cluster do not see these records. Move the remaining producers.'
          runbook_url: docs/runbooks/link-source-written.md

  - name: jobs
    rules:
      - alert: GregorJobFails
        expr: max by (cluster, job, namespace, name) (gregor_job_failing) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Job {{ $labels.name }} keeps failing'
          description: 'Run gregor jobs describe to see the error.'
          runbook_url: docs/runbooks/job-fails.md

      - alert: GregorQueryRejects
        expr: max by (cluster, job, namespace, name, cause) (gregor_query_rejected_records) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The result of query {{ $labels.name }} lacks {{ $value }} rejected records ({{ $labels.cause }})'
          description: 'Fix the cause, and run gregor sql replay.'
          runbook_url: docs/runbooks/query-rejects.md

      - alert: GregorQueryRowsFail
        expr: max by (cluster, job, namespace, name) (gregor_query_failed_rows) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Query {{ $labels.name }} cannot compute {{ $value }} rows'
          description: 'Run gregor jobs describe to see the error.'
          runbook_url: docs/runbooks/query-rows-fail.md

      - alert: GregorWatermarkStuck
        expr: max by (cluster, job, namespace, name) (gregor_query_watermark_stuck_seconds) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The watermark of stream {{ $labels.name }} is stuck'
          description: 'Its results wait. Run gregor jobs describe to see which input holds it back.'
          runbook_url: docs/runbooks/watermark-stuck.md

      - alert: GregorQueryStateLarge
        expr: max by (cluster, job, namespace, name, medium) (gregor_query_state_bytes / gregor_query_state_limit_bytes) > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The state of query {{ $labels.name }} has reached {{ $value | humanizePercentage }} of its {{ $labels.medium }} limit'
          description: 'The query stops at the limit.'
          runbook_url: docs/runbooks/query-state-large.md

      - alert: GregorTableStopped
        expr: max by (cluster, job, namespace, name) (gregor_connector_stopped_tables) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Connector {{ $labels.name }} has stopped {{ $value }} tables'
          description: 'Their copies are not updated. Run gregor connectors describe to see the reasons.'
          runbook_url: docs/runbooks/table-stopped.md

      - alert: GregorSlotGrows
        expr: max by (cluster, job, namespace, name) (gregor_connector_slot_retained_bytes) / 2 ^ 30 > 4
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The replication slot of connector {{ $labels.name }} retains more than 4 GiB'
          description: "PostgreSQL's disk fills up unless the slot advances."
          runbook_url: docs/runbooks/slot-grows.md

  - name: certificates
    rules:
      - alert: GregorCertificateExpires
        expr: gregor_certificate_days_left < 14
        labels: { severity: warning }
        annotations:
          summary: 'The certificate of listener {{ $labels.listener }} on {{ $labels.instance }} expires in {{ $value }} days'
          description: 'Clients cannot connect to this listener after the certificate expires.'
          runbook_url: docs/runbooks/certificate-expires.md
