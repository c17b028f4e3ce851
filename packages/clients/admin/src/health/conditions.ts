export interface Condition {
  readonly severity: 'critical' | 'warning' | 'info'
  /** A 'problem' makes the cluster unhealthy. 'remark' is for conditions caused by load or past events. */
  readonly level: 'problem' | 'remark'
  /** A description of the circumstances in which the condition holds. `{}` is a placeholder for the threshold. */
  readonly when: string
  /** The threshold, in the unit that `when` uses. Zero means that every occurrence is reported. */
  readonly threshold: number
  /** A finding is pending until it has lasted this long. */
  readonly forMinutes: number
  readonly hasAlert: boolean
  /** A page in docs/runbooks. If the condition has an alert, the page is named after the condition's id. */
  readonly runbook?: string
}

const row =
  (hasAlert: boolean, level: Condition['level']) =>
  (severity: Condition['severity'], when: string, threshold = 0, forMinutes = 0): Condition => ({
    severity,
    level,
    when,
    threshold,
    forMinutes,
    hasAlert
  })
const [problem, remark] = [row(false, 'problem'), row(false, 'remark')]
const [problemAlert, remarkAlert] = [row(true, 'problem'), row(true, 'remark')]
const see = (runbook: string, condition: Condition): Condition => ({ ...condition, runbook })

/**
 * All conditions that `gregor doctor` and the console can report, most urgent first. causes.ts moves a cause ahead of
 * its consequences. A missing controller is the most urgent, because without a controller all other data may be stale.
 * Tests compare deploy/prometheus/alerts.yml with this table.
 */
export const conditions = {
  'no-active-controller': problemAlert('critical', 'The metadata quorum has no reachable leader.'),
  'offline-partitions': problemAlert('critical', 'A partition has no leader.'),
  'leader-log-failed': see('log-failed', problem('critical', 'The leader of a partition cannot use its log.')),
  'under-min-isr': problemAlert(
    'critical',
    'The ISR of a partition does not satisfy `min.insync.replicas` or `min.insync.racks`.'
  ),
  'quorum-at-risk': see(
    'broker-down',
    problem('critical', 'Voters are not responding, and the quorum cannot tolerate another failure.')
  ),
  'link-down': see(
    'broker-fenced',
    remark('warning', 'Requests between two running brokers fail or take more than {} seconds.', 1.5, 1 / 30)
  ),
  'several-active-controllers': remarkAlert('critical', 'More than {} node acts as the controller.', 1, 1),
  'mixed-clusters': problem('critical', 'Brokers report different cluster ids.'),
  'log-dir-offline': problemAlert('critical', 'A log directory has failed.'),
  'disk-short': problemAlert('critical', 'A log directory has less than `log.dir.reserved.bytes` free.'),
  'broker-not-ready': problem('critical', 'A broker is delaying or rejecting clients because it is low on a resource.'),
  'unclean-election': remarkAlert('critical', 'An out-of-sync replica became leader in the last 15 minutes.'),
  'fetch-fails': remarkAlert('critical', 'Fetch requests keep failing on a broker.', 0, 4),
  'site-down': see('broker-down', problem('critical', 'All brokers of a site are down or fenced.')),
  'broker-down': problemAlert('critical', 'A broker does not respond.'),
  'broker-fenced': problemAlert('critical', 'The controller has fenced a broker that may still be running.'),
  'broker-unreachable': problem('critical', 'An unfenced broker does not respond at its advertised address.'),
  'shared-address': problem('critical', 'Several brokers advertise the same address.'),
  'migration-failed': problem('critical', "The check after a migration found differences from Kafka's files."),
  'link-source-written': problemAlert('critical', 'The old source of a link has records that this cluster lacks.'),
  'bucket-settings-wrong': see(
    'bucket-fails',
    problem(
      'critical',
      'A topic is tiered, but a broker has no bucket configured or uses a different bucket than the other brokers.'
    )
  ),
  'voter-silent': see('broker-down', problem('warning', 'A voter has not fetched for more than {} seconds.', 5)),
  'voter-missing': problem('warning', 'The quorum has shrunk to one voter or to an even number of voters.'),
  'brokers-disagree': problem('warning', 'Brokers report different sets of live brokers.', 0, 0.5),
  'bucket-fails': problemAlert('warning', 'Requests to the tiered storage bucket fail.'),
  'bucket-settings-differ': remark(
    'warning',
    'A broker has no bucket configured or uses a different bucket than the other brokers. No topic is tiered yet.'
  ),
  'uploads-behind': problemAlert('warning', 'Uploads have been behind for more than {} seconds.', 1800),
  'link-fails': problemAlert('warning', 'A link to another cluster is failing to copy some of its data.'),
  'link-waits': see('link-behind', remark('warning', 'A link is paused, is throttled or has not caught up yet.', 0, 1)),
  'link-behind': remarkAlert('warning', 'The recovery point of a link is above {} seconds.', 60),
  'link-lost-records': remarkAlert(
    'warning',
    'Records expired at the source before they were mirrored, or a mirror diverged from its source.'
  ),
  'job-fails': problemAlert('warning', 'A job, such as a continuous query, has failed and has not recovered yet.'),
  'job-unreachable': see('job-fails', problem('warning', "A job's broker or process does not report its state.")),
  'query-rejects': remarkAlert(
    'warning',
    'A continuous query has rejected records that were not replayed or discarded.'
  ),
  'query-rows-fail': remarkAlert('warning', 'A continuous query cannot compute some rows of its result.'),
  'query-stale': see(
    'query-rows-fail',
    remark('warning', 'A continuous query uses deleted rows of a table, or depends on a query that stands still.')
  ),
  'watermark-stuck': remarkAlert(
    'warning',
    "A stream's watermark has not followed its input for more than {} seconds.",
    60
  ),
  'query-state-large': remarkAlert(
    'warning',
    'The state of a continuous query is larger than {} times its limit.',
    0.8
  ),
  'table-stopped': problemAlert('warning', 'A connector has stopped copying a table or a topic.'),
  'connector-skips': see('job-fails', remark('warning', 'A connector is skipping tables, files or records.')),
  'slot-grows': remarkAlert('warning', "A connector's replication slot retains more than {} GiB in PostgreSQL.", 4),
  'queue-expires': problemAlert('warning', 'A queued record is older than {} times `retention.ms`.', 0.8),
  'dead-letters-misconfigured': see('dead-letters-dropped', problem('warning', 'A dead-letter topic is unusable.')),
  'dead-letters-dropped': remarkAlert('warning', 'A broker dropped dead letters in the last 15 minutes.'),
  'queue-stalled': problemAlert('warning', 'A share partition cannot deliver new records.', 0, 1),
  'queue-runs-aborted': remark('warning', 'A share group receives transactional records and has no isolation level.'),
  'streams-not-ready': remark(
    'warning',
    'A streams group has members, but its topics do not match its topology.',
    0,
    0.5
  ),
  'offsets-beyond-end': remark('warning', 'A group has committed an offset beyond the end of the log.'),
  'group-behind': remark('warning', 'A group is at least {} seconds behind and is not catching up.', 60),
  'transaction-hangs': remarkAlert('warning', 'A transaction has been open for {} minutes or is orphaned.', 15),
  'log-failed': remarkAlert('warning', 'A broker cannot use one of its logs.'),
  'records-missing': remarkAlert('warning', 'A segment of a log that is in use is missing or unreadable.'),
  'batches-invalid': remark('warning', 'A batch that was stored unchecked has invalid records.'),
  'stray-records': remarkAlert('warning', 'A broker has set aside records that may have been acknowledged.'),
  'under-replicated': problemAlert('warning', 'A partition has a replica that is out of sync.'),
  'one-site-in-sync': see(
    'under-replicated',
    remark('warning', 'A partition accepts writes although all its in-sync replicas are in one site.')
  ),
  'voters-in-one-site': remark(
    'warning',
    'The cluster spans several sites, but at least half of the voters are in a single site.'
  ),
  'replicas-in-few-sites': remark(
    'warning',
    'All replicas of a partition are in one site, or in fewer sites than `min.insync.racks`.'
  ),
  'broker-without-site': remark('warning', 'The cluster has sites, but a broker has no `broker.rack`.'),
  'move-blocked': problem('warning', 'The target broker of a reassignment is down.'),
  'drain-stuck': problem('warning', 'A draining broker has replicas that cannot be moved.'),
  'disk-low': see('disk-fills', problem('warning', 'A log directory has less than {} GiB free.', 1)),
  'disk-nearly-full': see('disk-fills', problem('warning', 'A log directory has less than {} % free.', 5)),
  'disk-fills': remarkAlert('warning', 'A log directory is predicted to be full in less than {} hours.', 6),
  'log-damaged': remarkAlert('warning', 'A broker found corrupt data in the last hour.'),
  'produce-fails': remarkAlert('warning', 'Produce requests keep failing on a broker.', 0, 4),
  'memory-high': remarkAlert('warning', 'A broker uses more than {} times its memory limit.', 0.9),
  'replica-lag': remarkAlert('warning', 'A follower is more than {} records behind.', 100_000, 1),
  'isr-flapping': remarkAlert('warning', 'ISRs on one leader shrank more than {} times in 10 minutes.', 20, 5),
  'controller-unstable': remarkAlert('warning', 'The controller changed more than {} times in 15 minutes.', 5),
  'quorum-member-lags': problemAlert('warning', 'A node is more than {} metadata entries behind.', 1000),
  'metadata-slow': remarkAlert('warning', 'Metadata commits take more than {} ms on average.', 500, 1),
  'flush-slow': remarkAlert('warning', 'The 99th percentile of flush time exceeds {} seconds.', 0.5, 4),
  'event-loop-busy': remarkAlert('warning', 'Event-loop utilization over 5 minutes exceeds {}.', 0.9),
  'event-loop-delayed': remarkAlert('warning', 'The 99th percentile of event-loop delay exceeds {} seconds.', 0.25, 4),
  'certificate-expires': problemAlert('warning', 'A certificate expires in less than {} days.', 14),
  'clock-skew': problem('warning', 'The clocks of two brokers differ by more than {} seconds.', 2),
  'preferred-leaders': remarkAlert('info', 'A fully replicated partition is not led by its preferred replica.'),
  'open-node-port': remark('info', 'Client listeners are secured, but the listener between nodes is not.'),
  'batches-unverifiable': remark('info', 'Batches that were stored unchecked cannot be checked.'),
  'mixed-versions': remark('info', 'Brokers support different API versions.'),
  'even-voters': remark('info', 'The quorum has an even number of voters.'),
  'no-spare-replica': remark('info', 'Writes with `acks=all` to a replicated partition need all of its replicas.'),
  'one-site-suffices': remark(
    'info',
    'The cluster spans several sites, but the replicas in a single site are enough to acknowledge a write.'
  ),
  'sites-far-apart': remark('info', 'The round trip between two sites takes more than {} ms.', 120),
  'single-replica': remark('info', 'A partition has only one replica.'),
  'move-idle': remark('info', 'The target broker of a reassignment copied no data during the check.'),
  'broker-drained': remark('info', 'A broker is drained but still registered.'),
  'queue-waits': remark('info', 'A share group is waiting for workers, acknowledgements or a transaction.'),
  'streams-without-standbys': remark('info', 'A stateful task of a stable streams group has no standby.'),
  'group-missed-records': remark('info', 'Records were deleted before a running group read them.'),
  'not-checked': remark('info', 'The data for a health check could not be collected.')
}

export type ConditionId = keyof typeof conditions

export const thresholdOf = (id: ConditionId): number => conditions[id].threshold

export const runbookOf = (id: ConditionId): string | null =>
  conditions[id].hasAlert ? id : (conditions[id].runbook ?? null)

/** The alert for `disk-short` is `GregorDiskShort`. */
export const alertOf = (id: ConditionId): string | null =>
  conditions[id].hasAlert ? `Gregor-${id}`.replaceAll(/-(.)/g, (_, first: string) => first.toUpperCase()) : null
