import { defineMetrics } from '@gregor/base'

/**
 * The process metrics that prom-client does not provide. One event loop does the work of both Kafka's network threads
 * and its request handlers, so the two idle metrics have the same value.
 */
export const processMetrics = defineMetrics({
  brokerState: {
    name: 'kafka_server_kafkaserver_brokerstate',
    type: 'gauge',
    help: 'Broker state, numbered as in Kafka: 1 = starting, 3 = running, 6 = shutting down.'
  },
  clusterInfo: {
    name: 'gregor_cluster_info',
    type: 'gauge',
    help: "Always 1. The label is the id of this node's cluster. A new node reports this metric once it has learned the id.",
    labels: ['cluster_id']
  },
  handlerIdle: {
    name: 'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent',
    type: 'gauge',
    help: 'Fraction of recent time (0 to 1) that the event loop was idle.'
  },
  networkIdle: {
    name: 'kafka_network_socketserver_networkprocessoravgidle_percent',
    type: 'gauge',
    help: "Fraction of recent time (0 to 1) that the event loop was idle. The event loop does the work of Kafka's network threads."
  },
  networkIdleUnsuffixed: {
    name: 'kafka_network_socketserver_networkprocessoravgidlepercent',
    type: 'gauge',
    help: 'Same as networkprocessoravgidle_percent. Some JMX exporter rules produce this name instead.'
  },
  diskReadBytes: {
    name: 'kafka_server_kafkaserver_linux_disk_read_bytes',
    type: 'gauge',
    help: 'Bytes that this process has read from disk (Linux only).'
  },
  diskWriteBytes: {
    name: 'kafka_server_kafkaserver_linux_disk_write_bytes',
    type: 'gauge',
    help: 'Bytes that this process has written to disk (Linux only).'
  },
  lostLogLines: {
    name: 'gregor_process_log_lines_lost_total',
    type: 'counter',
    help: 'Broker log lines that were dropped because the disk was full or the output was not being read.'
  },
  loopBusy: {
    name: 'gregor_event_loop_busy_seconds_total',
    type: 'counter',
    help: 'Total seconds that the event loop was busy. The rate is the utilization of one core; at 1, requests queue up.'
  },
  loopDelay: {
    name: 'gregor_event_loop_delay_seconds',
    type: 'histogram',
    help: 'Event loop delay, measured with a 200 ms timer. Requests may be delayed by the same amount.',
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
    help: 'Maximum heap size that Node.js allows. The process exits when the heap is full.'
  }
})
