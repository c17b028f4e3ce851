import { defineMetrics } from '@gregor/base'

/**
 * Metrics of the process, in addition to those of prom-client. One event loop does the work of Kafka's network threads and
 * request handlers, so their idle metrics have the same value.
 */
export const processMetrics = defineMetrics({
  brokerState: {
    name: 'kafka_server_kafkaserver_brokerstate',
    type: 'gauge',
    help: "State of the broker in Kafka's numbers: 1 = starting, 3 = running, 6 = shutting down."
  },
  handlerIdle: {
    name: 'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent',
    type: 'gauge',
    help: 'Recent fraction of the time (0 to 1) in which the event loop was idle.'
  },
  networkIdle: {
    name: 'kafka_network_socketserver_networkprocessoravgidle_percent',
    type: 'gauge',
    help: 'Recent fraction of the time (0 to 1) in which the event loop was idle; it does the work of all network threads.'
  },
  networkIdleUnsuffixed: {
    name: 'kafka_network_socketserver_networkprocessoravgidlepercent',
    type: 'gauge',
    help: 'Same as networkprocessoravgidle_percent, under the name of other exporter rules.'
  },
  diskReadBytes: {
    name: 'kafka_server_kafkaserver_linux_disk_read_bytes',
    type: 'gauge',
    help: 'Bytes that this process read from disks (Linux only).'
  },
  diskWriteBytes: {
    name: 'kafka_server_kafkaserver_linux_disk_write_bytes',
    type: 'gauge',
    help: 'Bytes that this process wrote to disks (Linux only).'
  },
  lostLogLines: {
    name: 'gregor_process_log_lines_lost_total',
    type: 'counter',
    help: "Lines of the broker's own log that were dropped because the disk was full or the output was not read."
  },
  loopBusy: {
    name: 'gregor_event_loop_busy_seconds_total',
    type: 'counter',
    help: 'Seconds in which the event loop was busy. Its rate is the load of one core; at 1, requests queue.'
  },
  loopDelay: {
    name: 'gregor_event_loop_delay_seconds',
    type: 'histogram',
    help: 'Delay of a 200 ms timer. Requests may have to wait as long.',
    buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5]
  },
  memoryBytes: {
    name: 'gregor_memory_bytes',
    type: 'gauge',
    help: 'Memory of the process by kind: resident (total), heap (objects), buffers (requests, caches, responses), other (native code).',
    labels: ['kind']
  },
  memoryLimit: {
    name: 'gregor_memory_limit_bytes',
    type: 'gauge',
    help: 'Memory that the process may use: the limit of its container, or the memory of the host.'
  },
  heapLimit: {
    name: 'gregor_memory_heap_limit_bytes',
    type: 'gauge',
    help: 'Largest object heap that Node allows; the process ends when it is full.'
  }
})
