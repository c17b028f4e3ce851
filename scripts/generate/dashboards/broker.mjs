import { brokerLabels, brokerName, dashboard, graph, of, rate, row, stat } from './build.mjs'

const stages = [
  ['requestqueue', 'request queue'],
  ['local', 'local'],
  ['remote', 'remote'],
  ['responsequeue', 'response queue'],
  ['responsesend', 'send']
]
/** The mean time that a request spends in each stage. The stages add up to the total time. */
const byStage = (request) =>
  stages.map(([stage, legend]) => {
    const metric = `kafka_network_requestmetrics_${stage}timems`
    const one = `request="${request}"`
    return [`sum(${rate(`${metric}_sum`, one)}) / sum(${rate(`${metric}_count`, one)})`, legend]
  })
const quantile = (part, metric) =>
  `histogram_quantile(${part}, sum by (${brokerLabels}, le) (${rate(`${metric}_bucket`)}))`

export const broker = dashboard({
  name: 'broker',
  title: 'broker',
  about: "A broker's CPU, memory and disks, and where its requests spend their time.",
  panels: [
    stat('State', `min(${of('kafka_server_kafkaserver_brokerstate')})`, {
      low: 3,
      about: '1 = starting, 3 = running, 6 = stopping'
    }),
    stat('Idle', `min(${of('kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent')})`, {
      unit: 'percentunit',
      low: 0.1
    }),
    stat('Connections', `sum(${of('kafka_server_socket_server_metrics_connection_count')})`),
    stat('Leaders', `sum(${of('kafka_server_replicamanager_leadercount')})`),
    stat('Replicas', `sum(${of('kafka_server_replicamanager_partitioncount')})`),
    stat('Minimum free disk space', `min(${of('gregor_log_dir_free_bytes')})`, { unit: 'bytes' }),
    row('Requests'),
    graph('Produce: mean time by stage', byStage('Produce'), {
      unit: 'ms',
      stacked: true,
      about: 'The remote stage is the wait for the in-sync replicas.'
    }),
    graph('Fetch: mean time by stage', byStage('Fetch'), {
      unit: 'ms',
      stacked: true,
      about: 'The remote stage is the wait for new records.'
    }),
    graph('Queued requests and responses', [
      [`sum by (${brokerLabels}) (${of('kafka_network_requestchannel_requestqueuesize')})`, `${brokerName} requests`],
      [`sum by (${brokerLabels}) (${of('kafka_network_requestchannel_responsequeuesize')})`, `${brokerName} responses`],
      [
        `sum by (${brokerLabels}, delayedOperation) (${of('kafka_server_delayedoperationpurgatory_numdelayedoperations')})`,
        `${brokerName} {{delayedOperation}} delayed`
      ]
    ]),
    graph('Connections opened and closed', [
      [
        `sum by (${brokerLabels}) (${rate('kafka_server_socket_server_metrics_connection_creation_total')})`,
        `${brokerName} opened`
      ],
      [
        `sum by (${brokerLabels}) (${rate('kafka_server_socket_server_metrics_connection_close_total')})`,
        `${brokerName} closed`
      ],
      [`sum by (${brokerLabels}) (${rate('gregor_listener_connections_refused_total')})`, `${brokerName} refused`],
      [`sum by (${brokerLabels}) (${rate('gregor_listener_connections_killed_total')})`, `${brokerName} killed`]
    ]),
    row('CPU and memory'),
    graph('Event loop: utilization', [[rate('gregor_event_loop_busy_seconds_total'), brokerName]], {
      unit: 'percentunit',
      max: 1
    }),
    graph('Event loop: delay (p99)', [[quantile(0.99, 'gregor_event_loop_delay_seconds'), brokerName]], {
      unit: 's'
    }),
    graph(
      'Memory',
      [
        [`sum by (${brokerLabels}, kind) (${of('gregor_memory_bytes')})`, `${brokerName} {{kind}}`],
        [`sum by (${brokerLabels}) (${of('gregor_log_cache_bytes')})`, `${brokerName} log cache`],
        [`sum by (${brokerLabels}) (${of('gregor_listener_buffered_bytes')})`, `${brokerName} requests and responses`]
      ],
      { unit: 'bytes' }
    ),
    graph('CPU', [[rate('process_cpu_seconds_total'), brokerName]], { unit: 'percentunit' }),
    row('Disks'),
    graph(
      'Flush time',
      [
        [quantile(0.5, 'gregor_log_flush_seconds'), `${brokerName} median`],
        [quantile(0.99, 'gregor_log_flush_seconds'), `${brokerName} p99`]
      ],
      { unit: 's' }
    ),
    graph(
      'Free disk space',
      [[`min by (${brokerLabels}, dir) (${of('gregor_log_dir_free_bytes')})`, `${brokerName} {{dir}}`]],
      {
        unit: 'bytes'
      }
    ),
    graph(
      'Disk throughput',
      [
        [rate('kafka_server_kafkaserver_linux_disk_write_bytes'), `${brokerName} written`],
        [rate('kafka_server_kafkaserver_linux_disk_read_bytes'), `${brokerName} read`]
      ],
      { unit: 'Bps' }
    ),
    graph('Appended bytes not yet written to files', [[of('gregor_log_unwritten_bytes'), brokerName]], {
      unit: 'bytes'
    }),
    row('Security'),
    graph(
      'Days until a certificate expires',
      [[`min by (${brokerLabels}, listener) (${of('gregor_certificate_days_left')})`, `${brokerName} {{listener}}`]],
      { unit: 'd', about: 'Only listeners with TLS are shown.' }
    ),
    graph(
      'Failed logins',
      [
        [
          `sum by (listener, reason) (${rate('kafka_server_socket_server_metrics_failed_authentication_total')})`,
          '{{listener}} {{reason}}'
        ]
      ],
      { unit: 'cps' }
    ),
    graph(
      'Quota throttle time',
      [
        [
          `max by (resource, user, clientId) (${of('kafka_server_quota_throttle_time')}) > 0`,
          '{{resource}} {{user}} {{clientId}}'
        ]
      ],
      { unit: 'ms', about: 'How long a client was throttled each time.' }
    )
  ]
})
