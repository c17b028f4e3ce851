import { defineMetrics } from '@gregor/base'

/** Metrics for traffic between nodes, labeled by `proto/` method: exchange, session, follow, relay, call, ping. */
export const rpcMetrics = defineMetrics({
  sentBytes: {
    name: 'gregor_rpc_sent_bytes_total',
    type: 'counter',
    help: 'Bytes of messages sent to peers, excluding framing.',
    labels: ['method']
  },
  receivedBytes: {
    name: 'gregor_rpc_received_bytes_total',
    type: 'counter',
    help: 'Bytes of messages received from peers, excluding framing.',
    labels: ['method']
  },
  streams: {
    name: 'gregor_rpc_streams',
    type: 'gauge',
    help: 'Open streams to and from peers.',
    labels: ['method']
  },
  streamEnds: {
    name: 'gregor_rpc_stream_ends_total',
    type: 'counter',
    help: 'Streams that ended, by kind: closed (gracefully), refused (by the peer) or broken.',
    labels: ['method', 'kind']
  },
  windowFull: {
    name: 'gregor_rpc_window_full_total',
    type: 'counter',
    help: 'Number of times that the send window of a stream became full.',
    labels: ['method']
  },
  refusedConnections: {
    name: 'gregor_rpc_refused_connections_total',
    type: 'counter',
    help: 'Connections whose remote end failed to authenticate as a node of this cluster, by reason.',
    labels: ['reason']
  },
  callSeconds: {
    name: 'gregor_rpc_call_duration_seconds',
    type: 'histogram',
    help: 'Duration in seconds of a call to a peer, whether the call succeeds or fails.',
    labels: ['method'],
    buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30]
  }
})
