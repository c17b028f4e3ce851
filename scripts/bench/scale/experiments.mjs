const recordsPanel = { title: 'records per second', log: true, lines: [{ field: 'recordsPerSecond' }] }
const cpuPanel = {
  title: 'CPU time of all brokers, µs per record',
  log: true,
  lines: [{ field: 'cpuMicrosPerRecord' }]
}

const step = (field, label) => ({ field, label })

/** Defines a growth experiment (see growth.mjs). `unit` names the quantity that grows tenfold. */
function atOnce({ unit, steps, ...rest }) {
  const linesOf = (suffix) => steps.map(({ field, label }) => ({ field: `${field}${suffix}`, label }))
  return {
    ...rest,
    steps,
    secondsMax: 300,
    x: { field: 'size', label: unit, log: true },
    panels: [
      { title: 'response time, s', log: true, lines: linesOf('Seconds') },
      { title: 'CPU time of all brokers, s', log: true, lines: linesOf('CpuSeconds') },
      { title: 'longest wait of another producer, ms', log: true, lines: linesOf('QuietMs') }
    ]
  }
}

/**
 * The experiments, in page order. Each has:
 *   name          the name for `--only` and for its plot
 *   title, about  the heading and setup on the page; page.mjs describes the common setup
 *   secondsMax    the time limit; an experiment that exceeds it keeps the points measured so far
 *   x             the field to plot on the x axis
 *   panels        the charts in its plot, each with one line per field
 *   columns       additional table columns, if any
 *   steps         the operations of a growth experiment, keyed by the fields of growth.mjs. Growth experiments run by
 *                 default.
 *   measure       loads the generator that yields the points. The generator takes `startCluster`, `pick` (the number of
 *                 points), `seconds` and `idleSeconds`. It is loaded lazily, because rendering the page does not need it.
 */
export const experiments = [
  atOnce({
    name: 'topics-at-once',
    title: 'Many topics',
    about:
      'One request creates topics with one partition each. Further requests change a config of each topic, read all configs and delete the topics.',
    unit: 'topics',
    steps: [
      step('create', 'create'),
      step('alter', 'change configs'),
      step('describe', 'read configs'),
      step('delete', 'delete')
    ],
    measure: async () => (await import('./at-once/topics.mjs')).topicsAtOnce
  }),
  atOnce({
    name: 'partitions-at-once',
    title: 'Many partitions',
    about:
      'One request adds partitions to a topic. It returns after about a second even if the brokers are still creating the logs. A group commits and reads an offset for each partition, with one request each. Then the topic is deleted.',
    unit: 'partitions',
    steps: [
      step('grow', 'add partitions'),
      step('commit', 'commit offsets'),
      step('read', 'read offsets'),
      step('delete', 'delete')
    ],
    measure: async () => (await import('./at-once/partitions.mjs')).partitionsAtOnce
  }),
  atOnce({
    name: 'transactions-at-once',
    title: 'Many transactional ids',
    about:
      'Producers, each with its own transactional id and connection, get their producer ids at the same time. Then each commits three transactions of one record.',
    unit: 'transactional ids',
    steps: [step('init', 'get producer ids'), step('commit', 'write and commit')],
    measure: async () => (await import('./at-once/transactions.mjs')).transactionsAtOnce
  }),
  atOnce({
    name: 'groups-at-once',
    title: 'Many groups',
    about: 'Each consumer group (KIP-848) has one member, which joins, commits an offset and leaves.',
    unit: 'groups',
    steps: [step('join', 'join'), step('commit', 'commit'), step('leave', 'leave')],
    measure: async () => (await import('./at-once/groups.mjs')).groupsAtOnce
  }),
  atOnce({
    name: 'members-at-once',
    title: 'Many group members',
    about:
      'The members of one consumer group (KIP-848) join, commit an offset and leave. Their topic has 12 partitions.',
    unit: 'members',
    steps: [step('join', 'join'), step('commit', 'commit'), step('leave', 'leave')],
    measure: async () => (await import('./at-once/groups.mjs')).membersAtOnce
  }),
  atOnce({
    name: 'connections-at-once',
    title: 'Many connections',
    about: 'Clients connect at the same time and request metadata. Then all of them disconnect.',
    unit: 'connections',
    steps: [step('connect', 'connect'), step('close', 'disconnect')],
    measure: async () => (await import('./at-once/connections.mjs')).connectionsAtOnce
  }),
  atOnce({
    name: 'large-record',
    title: 'One large record',
    about: 'A producer writes one record.',
    unit: 'MB',
    steps: [step('write', 'write')],
    measure: async () => (await import('./at-once/large-record.mjs')).largeRecord
  }),
  {
    name: 'record-size',
    title: 'Record size',
    about: 'One producer writes records of different sizes. A record larger than 16 KiB gets its own batch.',
    secondsMax: 120,
    x: { field: 'recordBytes', label: 'bytes per record', log: true },
    panels: [
      recordsPanel,
      cpuPanel,
      { title: 'CPU time of all brokers, ms per MB', log: true, lines: [{ field: 'cpuMillisPerMegabyte' }] }
    ],
    measure: async () => (await import('./writing.mjs')).recordSize
  },
  {
    name: 'producers',
    title: 'Producers',
    about: 'Each producer has one request in flight per broker.',
    secondsMax: 90,
    x: { field: 'producers', label: 'producers', log: true },
    panels: [recordsPanel, cpuPanel],
    measure: async () => (await import('./writing.mjs')).producers
  },
  {
    name: 'records-alone',
    title: 'Unbatched records',
    about:
      'Each request has a single record, and each connection waits for the response before it sends the next. This is what producers without `linger.ms` do at a low rate.',
    secondsMax: 120,
    x: { field: 'connections', label: 'connections', log: true },
    panels: [recordsPanel, cpuPanel],
    measure: async () => (await import('./writing.mjs')).aloneFromMany
  },
  {
    name: 'partitions-written',
    title: 'Partitions',
    about:
      'One producer writes to all partitions of a topic. A request has at most 1 MiB, so it holds batches for 64 partitions.',
    secondsMax: 120,
    x: { field: 'partitions', label: 'partitions', log: true },
    panels: [recordsPanel, cpuPanel],
    measure: async () => (await import('./writing.mjs')).partitionsWritten
  },
  {
    name: 'replicas',
    title: 'Replicas',
    about: 'One producer writes to topics with one to three replicas.',
    secondsMax: 90,
    x: { field: 'replicas', label: 'replicas' },
    panels: [
      { ...recordsPanel, log: false },
      { ...cpuPanel, log: false }
    ],
    measure: async () => (await import('./writing.mjs')).replicas
  },
  {
    name: 'consumers',
    title: 'Consumers',
    about:
      'Each consumer repeatedly reads a 50 MB topic from the beginning. The topic is in the page cache. A fetch returns at most 256 KiB per partition.',
    secondsMax: 90,
    x: { field: 'consumers', label: 'consumers', log: true },
    panels: [recordsPanel, cpuPanel],
    measure: async () => (await import('./reading.mjs')).consumers
  },
  {
    name: 'offered-load',
    title: 'Latency under load',
    about:
      'Records are offered at a fixed rate, whether or not earlier ones are acknowledged. Latency is measured from the scheduled send time to the acknowledgement. The measurement stops early if a rate is too high for the machine.',
    secondsMax: 120,
    x: { field: 'offered', label: 'records offered per second', log: true },
    panels: [
      {
        title: 'latency, ms',
        log: true,
        lines: [
          { field: 'p50Ms', label: 'p50' },
          { field: 'p99Ms', label: 'p99' }
        ]
      },
      { title: 'records acknowledged per second', log: true, lines: [{ field: 'acknowledged' }] }
    ],
    measure: async () => (await import('./offered-load.mjs')).offeredLoad
  },
  {
    name: 'partitions-at-rest',
    title: 'Idle partitions',
    about:
      'The partitions have no records. All brokers are stopped and started together. Startup time is measured from launching the processes until a record is acknowledged. Memory and CPU use are measured when the brokers are idle again.',
    secondsMax: 600,
    x: { field: 'partitions', label: 'partitions' },
    panels: [
      { title: 'memory per broker, MB', lines: [{ field: 'memoryMb' }] },
      { title: 'CPU use of an idle broker, % of a core', lines: [{ field: 'idleCpuPercent' }] },
      { title: 'start, s', lines: [{ field: 'startSeconds' }] }
    ],
    columns: [{ field: 'bytesPerPartition', label: 'memory per partition, bytes' }],
    measure: async () => (await import('./at-rest.mjs')).partitionsAtRest
  },
  {
    name: 'log-size',
    title: 'Startup with large logs',
    about:
      'All brokers are killed or stopped together and started again. Startup time is measured from launching the processes until a record is acknowledged.',
    secondsMax: 240,
    x: { field: 'megabytes', label: 'MB of logs per broker', log: true },
    panels: [
      {
        title: 'start, s',
        lines: [
          { field: 'killedSeconds', label: 'after kill -9' },
          { field: 'stoppedSeconds', label: 'after a clean stop' }
        ]
      }
    ],
    measure: async () => (await import('./log-size.mjs')).logSize
  }
]
