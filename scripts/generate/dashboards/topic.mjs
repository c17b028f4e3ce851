import { choice, dashboard, graph, of, rate, row } from './build.mjs'

const chosen = 'topic=~"$topic",topic!=""'
const top = (expression) => `topk(15, ${expression})`
const byTopic = (metric) => [[top(`sum by (topic) (${rate(metric, chosen)})`), '{{topic}}']]
const sumByTopic = (metric) => [[top(`sum by (topic) (${of(metric, chosen)})`), '{{topic}}']]

export const topic = dashboard({
  name: 'topic',
  title: 'topics',
  about: 'Traffic and size of each topic. metrics.partitions.max limits how many partitions have series.',
  more: [choice('topic', 'kafka_log_log_size')],
  panels: [
    graph('Records in', byTopic('kafka_server_brokertopicmetrics_messagesin_total'), { unit: 'cps' }),
    graph('Bytes in', byTopic('kafka_server_brokertopicmetrics_bytesin_total'), { unit: 'Bps' }),
    graph('Bytes out', byTopic('kafka_server_brokertopicmetrics_bytesout_total'), { unit: 'Bps' }),
    graph('Partitions in produce requests', byTopic('kafka_server_brokertopicmetrics_totalproducerequests_total'), {
      unit: 'reqps'
    }),
    graph('Partitions in fetch requests', byTopic('kafka_server_brokertopicmetrics_totalfetchrequests_total'), {
      unit: 'reqps'
    }),
    graph(
      'Rejected or failed',
      [
        [
          top(`sum by (topic) (${rate('kafka_server_brokertopicmetrics_failedproducerequests_total', chosen)})`),
          '{{topic}} batches'
        ],
        [
          top(`sum by (topic) (${rate('kafka_server_brokertopicmetrics_failedfetchrequests_total', chosen)})`),
          '{{topic}} reads'
        ],
        [
          top(`sum by (topic) (${rate('kafka_server_brokertopicmetrics_bytesrejected_total', chosen)})`),
          '{{topic}} bytes too large'
        ]
      ],
      { unit: 'cps' }
    ),
    row('Size'),
    graph('Bytes on disk, all replicas', sumByTopic('kafka_log_log_size'), { unit: 'bytes' }),
    graph(
      'Records in the log',
      [
        [
          top(
            `sum by (topic) (max by (topic, partition) (${of('kafka_log_log_logendoffset', chosen)}) - max by (topic, partition) (${of('kafka_log_log_logstartoffset', chosen)}))`
          ),
          '{{topic}}'
        ]
      ],
      { about: 'The end offset minus the start offset. Compacted topics hold fewer records.' }
    ),
    graph(
      'Largest partitions',
      [[top(`max by (topic, partition) (${of('kafka_log_log_size', chosen)})`), '{{topic}}-{{partition}}']],
      {
        unit: 'bytes'
      }
    ),
    graph('Segments', sumByTopic('kafka_log_log_numlogsegments')),
    row('Tiered storage'),
    graph('Bytes in the bucket', sumByTopic('kafka_server_brokertopicmetrics_remotelogsizebytes'), { unit: 'bytes' }),
    graph('Bytes waiting for upload', sumByTopic('kafka_server_brokertopicmetrics_remotecopylagbytes'), {
      unit: 'bytes',
      about: 'Closed segments that are not in the bucket yet. Brokers keep them on their disks.'
    }),
    graph('Uploads', byTopic('kafka_server_brokertopicmetrics_remotecopybytes_total'), { unit: 'Bps' }),
    graph('Reads from the bucket', byTopic('kafka_server_brokertopicmetrics_remotefetchbytes_total'), { unit: 'Bps' }),
    graph('Upload lag', [[top(`max by (topic) (${of('gregor_tier_uploads_behind_seconds', chosen)})`), '{{topic}}']], {
      unit: 's'
    }),
    graph('Partitions with bucket failures', [[`sum by (cause) (${of('gregor_tier_failure_causes')})`, '{{cause}}']], {
      about: 'Covers all topics, not only the selected ones.'
    }),
    row('Health'),
    graph('Out-of-sync replicas', [
      [
        top(
          `sum by (topic) (${of('kafka_cluster_partition_replicascount', chosen)} - ${of('kafka_cluster_partition_insyncreplicascount', chosen)})`
        ),
        '{{topic}}'
      ]
    ]),
    graph(
      'Records blocked by open transactions',
      [
        [
          top(`max by (topic, partition) (${of('kafka_cluster_partition_laststableoffsetlag', chosen)})`),
          '{{topic}}-{{partition}}'
        ]
      ],
      { about: 'Records that consumers with read_committed cannot read yet.' }
    )
  ]
})
