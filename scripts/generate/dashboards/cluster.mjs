import { brokerLabels, brokerName, dashboard, graph, of, rate, row, stat } from './build.mjs'

const most = (metric) => `max(${of(metric)})`
const worstGroups = (metric) => `topk(5, max by (group) (${of(metric)}))`

export const cluster = dashboard({
  name: 'cluster',
  title: 'cluster',
  about: 'Health and load of the cluster.',
  panels: [
    stat('Brokers up', `count(${of('kafka_server_kafkaserver_brokerstate')}) or vector(0)`, {
      low: 1,
      about: 'Brokers that responded to the last scrape. Each process on a host counts as one broker.'
    }),
    stat('Active brokers', most('kafka_controller_kafkacontroller_activebrokercount'), { low: 1 }),
    stat('Fenced brokers', most('kafka_controller_kafkacontroller_fencedbrokercount'), { alarm: 1 }),
    stat('Active controllers', `sum(${of('kafka_controller_kafkacontroller_activecontrollercount')})`, {
      low: 1,
      alarm: 2
    }),
    stat('Topics', most('kafka_controller_kafkacontroller_globaltopiccount')),
    stat('Partitions', most('kafka_controller_kafkacontroller_globalpartitioncount')),
    stat('Offline partitions', most('kafka_controller_kafkacontroller_offlinepartitionscount'), {
      alarm: 1,
      about: 'These partitions have no leader, so clients can neither produce nor consume.'
    }),
    stat('Under min.insync.replicas', `sum(${of('kafka_server_replicamanager_underminisrpartitioncount')})`, {
      alarm: 1,
      about: 'These partitions reject writes with acks=all.'
    }),
    stat('Under-replicated', `sum(${of('kafka_server_replicamanager_underreplicatedpartitions')})`, { warn: 1 }),
    stat('Offline log directories', `sum(${of('kafka_log_logmanager_offlinelogdirectorycount')})`, { alarm: 1 }),
    stat('Not led by the preferred replica', most('kafka_controller_kafkacontroller_preferredreplicaimbalancecount'), {
      warn: 1
    }),
    stat('Connections', `sum(${of('kafka_server_socket_server_metrics_connection_count')})`),
    row('Traffic'),
    graph(
      'Records in',
      [
        [
          `sum by (${brokerLabels}) (${rate('kafka_server_brokertopicmetrics_messagesin_total', 'topic=""')})`,
          brokerName
        ]
      ],
      {
        unit: 'cps',
        stacked: true
      }
    ),
    graph(
      'Bytes',
      [
        [`sum(${rate('kafka_server_brokertopicmetrics_bytesin_total', 'topic=""')})`, 'in'],
        [`sum(${rate('kafka_server_brokertopicmetrics_bytesout_total', 'topic=""')})`, 'out'],
        [`sum(${rate('kafka_server_brokertopicmetrics_replicationbytesout_total')})`, 'to followers']
      ],
      { unit: 'Bps' }
    ),
    graph('Requests', [[`sum by (request) (${rate('kafka_network_requestmetrics_requests_total')})`, '{{request}}']], {
      unit: 'reqps',
      stacked: true
    }),
    graph(
      'Errors in responses',
      [
        [
          `sum by (request, error) (${rate('kafka_network_requestmetrics_errors_total', 'error!="NONE"')})`,
          '{{request}} {{error}}'
        ]
      ],
      {
        unit: 'cps',
        about:
          'Some errors are part of the protocol. For example, a client that joins a group is asked to retry with its member id.'
      }
    ),
    graph(
      'Request time (p99)',
      [
        [
          `max by (request) (${of('kafka_network_requestmetrics_totaltimems', 'quantile="0.99",request=~"Produce|Fetch|Metadata"')})`,
          '{{request}}'
        ]
      ],
      { unit: 'ms', about: 'Fetch times include the wait for records, up to the limit that the consumer sets.' }
    ),
    graph(
      'ISR changes',
      [
        [`sum(${rate('kafka_server_replicamanager_isrshrinks_total')})`, 'shrinks'],
        [`sum(${rate('kafka_server_replicamanager_isrexpands_total')})`, 'expands']
      ],
      { unit: 'cps' }
    ),
    row('Consumers'),
    graph('Largest lag in records', [[worstGroups('gregor_group_lag_records'), '{{group}}']]),
    graph('Largest lag in seconds', [[worstGroups('gregor_group_lag_seconds'), '{{group}}']], {
      unit: 's',
      about: 'The age of the oldest unread record. The groups dashboard also shows the partitions whose lag is unknown.'
    }),
    row('Load'),
    graph(
      'Event-loop utilization',
      [[`sum by (${brokerLabels}) (${rate('gregor_event_loop_busy_seconds_total')})`, brokerName]],
      {
        unit: 'percentunit',
        max: 1
      }
    ),
    graph('Leaders', [[of('kafka_server_replicamanager_leadercount'), brokerName]])
  ]
})
