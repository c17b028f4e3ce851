// Evaluates the alert rules on simulated healthy workloads and failures. Each scenario lists all alerts that fire at
// any time.
import { expect, test } from '@jest/globals'
import { type Series, testRules } from './promtool.ts'

const MINUTES = 40
const always = (value: number): string => `${value}x${MINUTES}`
/** The series exists until the given minute. */
const until = (minute: number, value = 1): string => `${value}x${minute - 1} stale`
/** The series exists from the given minute. */
const from = (minute: number, value = 1): string => `_x${minute} ${value}x${MINUTES - minute}`

const activeControllers = 'kafka_controller_kafkacontroller_activecontrollercount'
const shrinks = 'kafka_server_replicamanager_isrshrinks_total'
const blocked = 'gregor_replication_blocked_offset{topic="t",partition="0"}'
const dropped = 'gregor_share_dead_letters_total{group="g",topic="t",outcome="dropped"}'
const lag = 'gregor_replication_follower_lag_records{follower="4"}'
const existingLag = 'gregor_replication_follower_existing_lag_records{follower="4"}'
const started = 'process_start_time_seconds'

/** Adds the labels of a target to its series. */
function target(labels: string, metrics: Readonly<Record<string, string>>): Series[] {
  return Object.entries(metrics).map(([name, values]) => ({
    series: name.includes('{') ? name.replace('{', `{${labels},`) : `${name}{${labels}}`,
    values
  }))
}

interface Scenario {
  readonly name: string
  readonly series: readonly Series[]
  readonly fired?: readonly string[]
  /** The alerts that still fire at the end. Defaults to `fired`. */
  readonly firing?: readonly string[]
}

/** `labels` simulates one kind of service discovery. It returns the labels for the pod at the given address. */
function scenarios(labels: (instance: string) => string): Scenario[] {
  const node = (instance: string, metrics: Record<string, string> = {}, { id = 'one', exists = always(1) } = {}) =>
    target(labels(instance), {
      up: exists,
      gregor_memory_limit_bytes: exists,
      ...(id !== '' && { [`gregor_cluster_info{cluster_id="${id}"}`]: exists }),
      ...metrics
    })
  const replaced = (before: Record<string, string>, after: Record<string, string>) => [
    ...node('old', before, { exists: until(10) }),
    ...node('new', { [started]: from(11, 650), ...after }, { exists: from(11) })
  ]
  const host = (second: string) => [
    ...target(labels('host'), { up: always(1) }),
    ...[always(1), second].flatMap((up, index) =>
      target(`${labels('host')},node="${index}"`, {
        gregor_host_broker_up: up,
        gregor_memory_limit_bytes: always(100),
        'gregor_memory_bytes{kind="resident"}': always(second === always(1) ? 46 : 10)
      })
    )
  ]
  return [
    {
      name: 'two healthy clusters',
      series: ['one', 'two'].flatMap((id) => node(id, { [activeControllers]: always(1) }, { id }))
    },
    {
      name: 'one of two clusters has no controller',
      series: ['one', 'two'].flatMap((id, index) => node(id, { [activeControllers]: always(index) }, { id })),
      fired: ['GregorNoActiveController']
    },
    ...[0, 1].map((active) => ({
      name: `a new node that has no cluster id yet reports ${active} active controllers`,
      series: [
        ...node('new', { [activeControllers]: always(active) }, { id: '' }),
        ...node('old', { [activeControllers]: always(1 - active) })
      ]
    })),
    { name: 'a pod is replaced', series: replaced({}, {}) },
    {
      name: 'a pod stays down',
      series: node('a', { up: `1x9 0x${MINUTES}` }, { exists: until(10) }),
      fired: ['GregorBrokerDown']
    },
    { name: 'there has never been a target', series: [], fired: ['GregorTargetsMissing'] },
    { name: 'all targets vanish', series: node('a', {}, { exists: until(10) }), fired: ['GregorTargetsMissing'] },
    {
      name: 'the targets of one of two clusters vanish',
      series: [...node('a', {}, { exists: until(10) }), ...node('b', {}, { id: 'two' })],
      fired: ['GregorTargetsMissing']
    },
    {
      name: 'the targets vanish and return with other addresses',
      series: [...node('a', {}, { exists: until(10) }), ...node('b', {}, { exists: from(20) })],
      fired: ['GregorTargetsMissing'],
      firing: []
    },
    {
      name: 'the job is renamed',
      series: [
        ...target('job="earlier",instance="a"', {
          gregor_memory_limit_bytes: until(10),
          'gregor_cluster_info{cluster_id="one"}': '_ 1x8 stale'
        }),
        ...node('a', {}, { exists: from(10) })
      ]
    },
    { name: 'one process of a host is down', series: host(always(0)), fired: ['GregorBrokerDown'] },
    { name: 'the processes of a host together reach the limit', series: host(always(1)), fired: ['GregorMemoryHigh'] },
    { name: 'transactions overlap and commit', series: node('a', { [blocked]: `0+100x${MINUTES}` }) },
    {
      name: 'transactions take ten minutes each',
      series: node('a', { [blocked]: '0x9 1x9 2x9 3x10' })
    },
    {
      name: 'a transaction hangs while the leader changes',
      series: [...node('a', { [blocked]: `_x20 7x9 stale` }), ...node('b', { [blocked]: from(30, 7) })],
      fired: ['GregorTransactionHangs']
    },
    {
      name: 'a transaction hangs while the same partition of another cluster advances',
      series: [...node('a', { [blocked]: always(7) }), ...node('b', { [blocked]: `9+9x${MINUTES}` }, { id: 'two' })],
      fired: ['GregorTransactionHangs']
    },
    {
      name: 'a hanging transaction is aborted',
      series: node('a', { [blocked]: until(MINUTES - 2, 7) }),
      fired: ['GregorTransactionHangs'],
      firing: []
    },
    { name: 'a broker with many partitions stops once', series: node('a', { [shrinks]: '0x9 300x30' }) },
    {
      name: 'a rolling restart',
      series: [
        ...node('a', { [shrinks]: '0x9 300 600 900 1200x27' }),
        ...node('b', { [started]: '0x9 600 660 720 780x27' })
      ]
    },
    {
      name: 'ISRs keep shrinking while a broker is in a crash loop',
      series: [
        ...node('a', { [shrinks]: `0+30x${MINUTES}` }),
        ...node('b', { [started]: Array.from({ length: 9 }, (_, restart) => `${restart * 300}x4`).join(' ') })
      ],
      fired: ['GregorIsrFlapping']
    },
    {
      name: 'an existing replica lags while its leader copies records for a reassignment',
      series: node('a', {
        [lag]: always(5_000_000),
        [existingLag]: always(200_000),
        kafka_server_replicamanager_reassigningpartitions: always(1),
        kafka_server_brokertopicmetrics_reassignmentbytesout_total: `0+1000x${MINUTES}`
      }),
      fired: ['GregorReplicaLag']
    },
    ...[1000, 0].map((bytes) => ({
      name: `a reassignment copies ${bytes} bytes a minute`,
      series: node('a', {
        [lag]: always(5_000_000),
        [existingLag]: always(0),
        kafka_server_brokertopicmetrics_reassignmentbytesout_total: `0+${bytes}x${MINUTES}`
      }),
      fired: bytes === 0 ? ['GregorReplicaLag'] : []
    })),
    {
      name: 'a pod with a filling disk is replaced',
      series: replaced({ 'gregor_log_dir_free_bytes{dir="/d"}': '1000-50x9 stale' }, {})
    },
    {
      name: 'a new pod finds damage before its first scrape',
      series: replaced(
        {},
        { gregor_log_damaged_batches_total: from(11), gregor_metadata_log_losses_total: from(11, 0) }
      ),
      fired: ['GregorLogDamaged']
    },
    {
      name: 'a new pod runs an unclean election before its first scrape',
      series: replaced({}, { kafka_controller_controllerstats_uncleanleaderelections_total: from(11) }),
      fired: ['GregorUncleanElection'],
      firing: []
    },
    {
      name: 'the first sample of a queue counts a dropped letter',
      series: node('a', { [dropped]: from(20) }),
      fired: ['GregorDeadLettersDropped'],
      firing: []
    },
    {
      name: 'Prometheus starts long after the events that the counters have counted',
      series: node('a', {
        [started]: always(-86_400),
        [dropped]: always(3),
        gregor_log_damaged_batches_total: always(1),
        gregor_metadata_log_losses_total: always(1),
        kafka_controller_controllerstats_uncleanleaderelections_total: always(1)
      })
    }
  ]
}

const expectation = (expr: string, minute: number, names: readonly string[]) => ({
  expr,
  eval_time: `${minute}m`,
  exp_samples: names.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 }))
})
const firingNow = 'count by (alertname) (ALERTS{alertstate="firing"})'
const everFired = 'count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[1d]))'

test.each([
  ['a static config', 'job="gregor"'],
  ['pod annotations', 'job="kubernetes-pods",namespace="data",pod="kafka-ID"'],
  ['a PodMonitor', 'job="monitoring/brokers",namespace="data",pod="kafka-ID",container="broker",endpoint="admin"']
])(
  'with the labels of %s, each scenario raises exactly the expected alerts',
  async (_, labels) => {
    const all = scenarios((instance) => `${labels.replace('ID', instance)},instance="${instance}"`)
    const tests = all.map(({ name, series, fired = [], firing = fired }) => ({
      name,
      interval: '1m',
      input_series: series,
      promql_expr_test: [
        expectation(`${everFired} # ${name}`, MINUTES, fired),
        expectation(`${firingNow} # ${name}`, MINUTES, firing)
      ]
    }))
    expect(await testRules(tests)).toContain('SUCCESS')
  },
  130_000
)

test.each([
  ['15s', '1m'],
  ['1m', '15s']
])(
  'with a scrape every %s and an evaluation every %s, a commit once a minute raises no alert',
  async (interval, evaluationInterval) => {
    const repeats = interval === '15s' ? 3 : 0
    const tests = [0, 1, 2, 3].map((phase) => ({
      interval,
      input_series: target('job="gregor",instance="a"', {
        'gregor_cluster_info{cluster_id="one"}': '1x100',
        [blocked]: `0x${phase} ${Array.from({ length: 20 }, (_, minute) => `${minute + 1}x${repeats}`).join(' ')}`
      }),
      promql_expr_test: [expectation(everFired, 20, [])]
    }))
    expect(await testRules(tests, evaluationInterval)).toContain('SUCCESS')
  },
  130_000
)
