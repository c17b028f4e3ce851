// Feeds the same values to Prometheus, `gregor doctor` and the console. Each alert is tested with one value on each
// side of its threshold.
import { describe, expect, test } from '@jest/globals'
import { checksText } from '../../packages/apps/cli/src/commands/doctor.ts'
import { tierFacts } from '../../packages/clients/admin/src/health/collect.ts'
import {
  alertOf,
  type ConditionId,
  conditions,
  evaluate,
  type Facts,
  thresholdOf
} from '../../packages/clients/admin/src/health/index.ts'
import type { JobStatus } from '@gregor/admin/jobs'
import type { LeaderTier } from '../../packages/clients/admin/src/tier/tier-reports.ts'
import type { QueueFacts } from '../../packages/clients/admin/src/why/queue-facts.ts'
import {
  broker,
  burst,
  dir,
  facts,
  GIB,
  member,
  nowMs,
  past,
  probe,
  vitals,
  withBroker,
  withPartition,
  withQuorum,
  withVitals
} from '../../packages/clients/admin/test/health/support.ts'
import { linkIncident, withLink, withLinkProblem } from '../../packages/clients/admin/test/health/link-facts.ts'
import { healthView } from '../../packages/services/console-api/src/overview/overview.ts'
import { type Series, testRules } from './promtool.ts'

const MINUTES = 70
const target = 'job="gregor",instance="a"'

/** A series with one sample per minute. */
const line = (name: string, start: number, step: number, labels = ''): Series => ({
  series: `${name}{${target}${labels && `,${labels}`}}`,
  values: `${start}${step < 0 ? '' : '+'}${step}x${MINUTES}`
})
const gauge = (name: string, value: number, labels = ''): Series[] => [line(name, value, 0, labels)]
const counter = (name: string, perMinute: number, labels = ''): Series[] => [line(name, 0, perMinute, labels)]
const pausedQuery = (figures: JobStatus['details']): Partial<Facts> => {
  const job = { name: 'totals', kind: 'sql', state: 'paused', details: { rejectedRecords: 0, ...figures } }
  return { jobs: { value: [job as unknown as JobStatus] } }
}
/** A histogram whose observations are all just below `value`. */
const histogram = (name: string, value: number): Series[] => [
  ...counter(`${name}_bucket`, 0, `le="${value * 0.999}"`),
  ...[value, '+Inf'].flatMap((le) => counter(`${name}_bucket`, 100, `le="${le}"`))
]

const clusterInfo = (id: string): Series => line('gregor_cluster_info', 1, 0, `cluster_id="${id}"`)

const controller = 'kafka_controller_kafkacontroller'
const topics = 'kafka_server_brokertopicmetrics'

const withQueue = (change: object): Partial<Facts> => {
  const idle = {
    state: { id: 'g', members: [] },
    partitions: [],
    stateFaults: [],
    reports: { partitions: [], missing: [] },
    ...change
  }
  return { queues: { value: { items: [idle as unknown as QueueFacts], missing: [] } } }
}
const withTier = (change: object): Partial<Facts> => {
  const report = { topic: 't', partition: 0, atMs: nowMs, problems: [], toUpload: {}, ...change }
  return { tier: tierFacts({ partitions: [report as unknown as LeaderTier], withoutBucket: [], missing: [] }) }
}

interface Case {
  /**
   * Two values for the metric. The first must not trigger the alert, and the second must trigger it. The defaults are 0
   * and 1.
   */
  readonly values?: readonly [quiet: number, raised: number]
  /** Returns the same cluster state in two forms: as Prometheus samples and as input for the health checks. */
  readonly at: (value: number) => readonly [Series[], Partial<Facts>]
}

const cases: Readonly<Partial<Record<ConditionId, Case>>> = {
  'broker-down': {
    at: (n) => [gauge('up', 1 - n), n ? withBroker({ fenced: true, probe: { failure: 'refused' } }) : {}]
  },
  'broker-fenced': { at: (n) => [gauge(`${controller}_fencedbrokercount`, n), withBroker({ fenced: n > 0 })] },
  'no-active-controller': {
    at: (n) => [gauge(`${controller}_activecontrollercount`, 1 - n), n ? { quorum: { failure: 'timed out' } } : {}]
  },
  'several-active-controllers': {
    values: [1, 2],
    at: (n) => [
      gauge(`${controller}_activecontrollercount`, n),
      { vitals: { value: [1, 2, 3].map((id) => vitals(id, { isController: id <= n })) } }
    ]
  },
  'offline-partitions': {
    at: (n) => [gauge(`${controller}_offlinepartitionscount`, n), withPartition({ leader: n ? -1 : 1 })]
  },
  'under-min-isr': {
    at: (n) => [
      gauge('kafka_server_replicamanager_underminisrpartitioncount', n),
      withPartition({ isr: n ? [1] : [1, 2] })
    ]
  },
  'under-replicated': {
    at: (n) => [
      gauge('kafka_server_replicamanager_underreplicatedpartitions', n),
      withPartition(n ? { isr: [1, 2] } : {})
    ]
  },
  'preferred-leaders': {
    at: (n) => [gauge(`${controller}_preferredreplicaimbalancecount`, n), withPartition({ leader: 1 + n })]
  },
  'isr-flapping': {
    values: [19, 21],
    at: (n) => [
      counter('kafka_server_replicamanager_isrshrinks_total', n / 10),
      withVitals(past({ isrShrinks: () => n / 600 }))
    ]
  },
  'replica-lag': {
    values: [100_000, 100_001],
    at: (n) => [gauge('gregor_replication_follower_lag_records', n), withVitals({ followerLags: [['2', n]] })]
  },
  'unclean-election': {
    at: (n) => [
      counter('kafka_controller_controllerstats_uncleanleaderelections_total', n),
      withVitals(past({ uncleanElections: burst(n, 1) }))
    ]
  },
  'transaction-hangs': {
    at: (n) => [
      [clusterInfo('one'), line('gregor_replication_blocked_offset', 5, 1 - n)],
      {
        transactions: {
          value: { items: [{ startMs: 0, hanging: n > 0, holds: [{ topic: 't', partition: 0 }] }], missing: [] }
        }
      }
    ]
  },
  'controller-unstable': {
    values: [4, 6],
    at: (n) => [
      counter(`${controller}_newactivecontrollerscount`, n / 15),
      withVitals(past({ elections: burst(n, 1) }))
    ]
  },
  'quorum-member-lags': {
    values: [1000, 1001],
    at: (lag) => [gauge('gregor_raft_member_lag_entries', lag), withQuorum(member(1), member(2), member(3, { lag }))]
  },
  'metadata-slow': {
    values: [500, 501],
    at: (commitMs) => [gauge('kafka_server_raft_metrics_commit_latency_avg', commitMs), withVitals({ commitMs })]
  },
  'log-dir-offline': {
    at: (n) => [
      gauge('kafka_log_logmanager_offlinelogdirectorycount', n),
      withBroker(probe({ dirs: [{ ...dir, offline: n > 0 }] }))
    ]
  },
  'disk-short': {
    at: (n) => [
      gauge('gregor_log_dir_short', n),
      withVitals({ dirs: [{ path: dir.path, failure: null, isShort: n > 0, usedBytes: null }] })
    ]
  },
  'disk-fills': {
    values: [6.25, 5.25],
    at: (hours) => [
      [line('gregor_log_dir_free_bytes', (hours * 60 + MINUTES) * GIB, -GIB)],
      withVitals(past({ 'free:/data': (ago) => (hours * 60 + ago) * GIB }))
    ]
  },
  'bucket-fails': {
    at: (n) => [
      gauge('gregor_tier_failure_causes', n),
      withTier({ problems: n ? [{ activity: 'upload', message: 'full', sinceMs: 0 }] : [] })
    ]
  },
  'uploads-behind': {
    values: [1799, 1801],
    at: (seconds) => [
      gauge('gregor_tier_uploads_behind_seconds', seconds),
      withTier({ toUpload: { sinceMs: nowMs - seconds * 1000 } })
    ]
  },
  'log-damaged': {
    at: (n) => [
      [...counter('gregor_log_damaged_batches_total', n), ...counter('gregor_metadata_log_losses_total', 0)],
      withVitals(past({ damages: burst(n, 1) }))
    ]
  },
  'log-failed': { at: (n) => [gauge('gregor_log_failed', n), withVitals({ failedLogs: n })] },
  'records-missing': {
    at: (n) => [gauge('gregor_log_with_missing_records', n), withVitals({ logsWithMissingRecords: n })]
  },
  'stray-records': {
    at: (n) => [gauge('gregor_log_stray', n), withVitals({ strayLogs: { count: n, first: [] } })]
  },
  'flush-slow': {
    values: [0.49, 0.51],
    at: (seconds) => [
      histogram('gregor_log_flush_seconds', seconds),
      withVitals(past({ flushes: () => 1, slowFlushes: () => Number(seconds > thresholdOf('flush-slow')) }))
    ]
  },
  'event-loop-delayed': {
    values: [0.24, 0.26],
    at: (seconds) => [
      histogram('gregor_event_loop_delay_seconds', seconds),
      withVitals(past({ turns: () => 1, lateTurns: () => Number(seconds > thresholdOf('event-loop-delayed')) }))
    ]
  },
  'event-loop-busy': {
    values: [0.89, 0.91],
    at: (ratio) => [
      counter('gregor_event_loop_busy_seconds_total', ratio * 60),
      withVitals(past({ busy: () => ratio }))
    ]
  },
  'memory-high': {
    values: [90, 91],
    at: (residentBytes) => [
      [...gauge('gregor_memory_bytes', residentBytes, 'kind="resident"'), ...gauge('gregor_memory_limit_bytes', 100)],
      withVitals({ memory: { residentBytes, limitBytes: 100 } })
    ]
  },
  'produce-fails': {
    at: (n) => [counter(`${topics}_failedproducerequests_total`, n), withVitals(past({ failedProduces: () => n / 60 }))]
  },
  'fetch-fails': {
    at: (n) => [counter(`${topics}_failedfetchrequests_total`, n), withVitals(past({ failedFetches: () => n / 60 }))]
  },
  'dead-letters-dropped': {
    at: (n) => [
      counter('gregor_share_dead_letters_total', n, 'outcome="dropped"'),
      withVitals(past({ droppedLetters: burst(n, 1) }))
    ]
  },
  'queue-stalled': {
    at: (n) => {
      const reason = n ? 'memory' : 'locks'
      const report = { groupId: 'g', topic: 't', partition: 0, leader: 1, stall: reason, counts: { acquired: 1 } }
      return [
        gauge('gregor_share_stalled_partitions', 1, `reason="${reason}"`),
        withQueue({ reports: { partitions: [report], missing: [] } })
      ]
    }
  },
  'queue-expires': {
    values: [0.79, 0.81],
    at: (ratio) => [
      gauge('gregor_share_retention_used_ratio', ratio),
      withQueue({
        partitions: [{ topic: 't', partition: 0, lag: 1, lagSeconds: ratio * 100 }],
        retentionMs: new Map([['t', 100_000]])
      })
    ]
  },
  'link-behind': {
    values: [60, 61],
    at: (seconds) => [gauge('gregor_link_recovery_point_seconds', seconds), withLink({ recoveryPointSeconds: seconds })]
  },
  'link-fails': { at: (n) => [gauge('gregor_link_problems', n), withLinkProblem(n > 0 && 'source-unreachable')] },
  'link-lost-records': {
    at: (n) => [counter('gregor_link_lost_records_total', n), withLink({ incidents: n ? [linkIncident] : [] })]
  },
  'link-source-written': {
    at: (n) => [
      gauge('gregor_link_source_writes_after_failover', n),
      withLinkProblem(n > 0 && 'source-writes-after-failover')
    ]
  },
  'job-fails': {
    at: (n) => {
      const job = {
        name: 'totals',
        state: n ? 'failed' : 'running',
        restarts: n,
        error: n ? 'No permission.' : null,
        details: {}
      }
      return [gauge('gregor_job_failing', n, 'name="totals"'), { jobs: { value: [job as unknown as JobStatus] } }]
    }
  },
  'query-rejects': {
    at: (n) => [
      gauge('gregor_query_rejected_records', n, 'name="totals",cause="late"'),
      pausedQuery({ rejectedRecords: n, 'rejected.late': n })
    ]
  },
  'query-rows-fail': {
    at: (n) => [gauge('gregor_query_failed_rows', n, 'name="totals"'), pausedQuery({ failedRows: n })]
  },
  'watermark-stuck': {
    values: [60, 61],
    at: (seconds) => [
      gauge('gregor_query_watermark_stuck_seconds', seconds, 'name="totals"'),
      pausedQuery({ watermarkStuckSeconds: seconds, watermarkStuckBy: 'partition orders-1 is silent' })
    ]
  },
  'query-state-large': {
    values: [800, 801],
    at: (bytes) => [
      [
        ...gauge('gregor_query_state_bytes', bytes, 'name="totals",medium="memory"'),
        ...gauge('gregor_query_state_limit_bytes', 1000, 'name="totals",medium="memory"')
      ],
      pausedQuery({ stateBytes: bytes, stateBytesMax: 1000 })
    ]
  },
  'table-stopped': {
    at: (n) => {
      const tables = [{ name: 'public.orders', state: n ? 'stopped' : 'streaming', reason: 'No permission.' }]
      const job = { name: 'shop', state: 'running', details: {}, tables }
      const series = gauge('gregor_connector_stopped_tables', n, 'name="shop"')
      return [series, { jobs: { value: [job as unknown as JobStatus] } }]
    }
  },
  'slot-grows': {
    values: [4 * 2 ** 30, 5 * 2 ** 30],
    at: (bytes) => {
      const job = { name: 'shop', state: 'running', details: { slotRetainedBytes: bytes } }
      const series = gauge('gregor_connector_slot_retained_bytes', bytes, 'name="shop"')
      return [series, { jobs: { value: [job as unknown as JobStatus] } }]
    }
  },
  'certificate-expires': {
    values: [14, 13],
    at: (days) => [
      gauge('gregor_certificate_days_left', days),
      { brokers: [broker(1, { status: { certificateDays: [['SSL', days]] } })] }
    ]
  }
}

const samples = Object.entries(cases).flatMap(([id, { values = [0, 1], at }]) =>
  values.map((value, index) => ({ id: id as ConditionId, value, isRaised: index === 1, state: at(value) }))
)

test('every alert has a test case', () => {
  const alerted = (Object.keys(conditions) as ConditionId[]).filter((id) => alertOf(id) !== null)
  expect(Object.keys(cases).sort()).toEqual(alerted.sort())
})

test('Prometheus fires each alert only when its threshold is crossed', async () => {
  const tests = samples.map(({ id, value, isRaised, state: [series] }) => ({
    name: `${id} at ${value}`,
    interval: '1m',
    input_series: series,
    promql_expr_test: [
      {
        expr: `count(ALERTS{alertname="${alertOf(id)}",alertstate="firing",severity="${conditions[id].severity}"})`,
        eval_time: `${MINUTES}m`,
        exp_samples: isRaised ? [{ labels: '{}', value: 1 }] : []
      }
    ]
  }))
  expect(await testRules(tests)).toContain('SUCCESS')
}, 310_000)

test('in a shared Kubernetes job, each alert fires for its own cluster, and not for Apache Kafka', async () => {
  const pod = (namespace: string, instance = namespace): string =>
    `job="kubernetes-pods",namespace="${namespace}",instance="${instance}",pod="kafka-0"`
  const inPod = (labels: string, all: readonly Series[]): Series[] =>
    all.map(({ series, values }) => ({ series: series.replace(target, labels), values }))
  // These series tell Prometheus that the pod is a Gregor node. A pod that goes down stops reporting them.
  const asGregor = (namespace: string, own: readonly Series[]): Series[] => {
    const isDown = own.some(({ series, values }) => series.startsWith('up{') && values.startsWith('0'))
    const common = [...gauge('up', 1), { ...clusterInfo(namespace), ...(isDown && { values: '1 stale' }) }]
    const missing = common.filter(({ series }) => !own.some((other) => nameOf(other.series) === nameOf(series)))
    const renamed = own.map(({ series, values }) => ({ series: series.replace('"one"', `"${namespace}"`), values }))
    return inPod(pod(namespace), [...missing, ...renamed])
  }
  const nameOf = (series: string): string => series.split('{')[0]!
  const tests = samples.flatMap(({ id, isRaised, state: [raised] }, index) => {
    if (!isRaised) return []
    const kafka = raised.filter(({ series }) => !series.startsWith('gregor_'))
    const kafkaUp = id === 'broker-down' ? [] : gauge('up', 1)
    return {
      name: id,
      interval: '1m',
      input_series: [
        ...asGregor('broken', raised),
        ...asGregor('healthy', samples[index - 1]!.state[0]),
        ...inPod(pod('apache'), [...kafkaUp, ...kafka])
      ],
      promql_expr_test: [
        {
          expr: `count by (alertname, namespace) (ALERTS{alertstate="firing"})`,
          eval_time: `${MINUTES}m`,
          exp_samples: [{ labels: `{alertname="${alertOf(id)}",namespace="broken"}`, value: 1 }]
        }
      ]
    }
  })
  expect(await testRules(tests)).toContain('SUCCESS')
}, 310_000)

describe.each(samples)('$id at $value', ({ id, isRaised, state: [, change] }) => {
  test(`is reported by ${isRaised ? 'both doctor and' : 'neither doctor nor'} the console`, () => {
    const checks = evaluate(facts(change))
    const { problems, remarks } = healthView(facts(change), new Map())
    const found = checks.flatMap(({ findings }) => findings).filter(({ condition }) => condition !== 'not-checked')
    const shown = [...problems, ...remarks].map(({ firstSeenMs: _firstSeenMs, ...finding }) => finding)
    expect(new Set(shown)).toEqual(new Set(found))
    for (const { what } of shown) expect(checksText(checks)).toContain(what)
    expect(found.some(({ condition }) => condition === id)).toBe(isRaised)
  })
})
