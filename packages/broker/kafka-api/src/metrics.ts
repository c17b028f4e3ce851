import { defineMetrics } from '@gregor/base'

const requestTime = <const Stage extends string>(stage: Stage, help: string) =>
  ({ name: `kafka_network_requestmetrics_${stage}timems`, type: 'summary', help, labels: ['request'] }) as const
const ofSockets = ['listener', 'networkProcessor'] as const
const ofQuotas = ['resource', 'user', 'clientId'] as const

export const brokerMetrics = defineMetrics({
  requests: {
    name: 'kafka_network_requestmetrics_requests_total',
    type: 'counter',
    help: 'Requests completed, by API and version.',
    labels: ['request', 'version']
  },
  errors: {
    name: 'kafka_network_requestmetrics_errors_total',
    type: 'counter',
    help: 'Error codes in responses, by API and error name, including NONE.',
    labels: ['request', 'error']
  },
  totalTime: requestTime(
    'total',
    'The time in milliseconds from receiving the complete request to sending the complete response. This is the sum of all stages.'
  ),
  queueTime: requestTime(
    'requestqueue',
    'Milliseconds that a request waits for earlier requests on the same connection.'
  ),
  localTime: requestTime('local', 'Milliseconds spent in the request handler.'),
  remoteTime: requestTime(
    'remote',
    'Milliseconds that a request waits for replication and flushing (Produce), for records (Fetch) or for the controller.'
  ),
  responseQueueTime: requestTime(
    'responsequeue',
    'Milliseconds that a response waits for earlier responses on the same connection.'
  ),
  sendTime: requestTime('responsesend', 'Milliseconds until the complete response is written to the socket.'),
  requestBytes: {
    name: 'kafka_network_requestmetrics_requestbytes',
    type: 'summary',
    help: 'Size of requests in bytes.',
    labels: ['request']
  },
  requestQueueSize: {
    name: 'kafka_network_requestchannel_requestqueuesize',
    type: 'gauge',
    help: 'Requests waiting for earlier requests on the same connection.',
    labels: ['listener']
  },
  responseQueueSize: {
    name: 'kafka_network_requestchannel_responsequeuesize',
    type: 'gauge',
    help: 'Responses waiting for earlier responses on the same connection.',
    labels: ['listener']
  },
  bufferedBytes: {
    name: 'gregor_listener_buffered_bytes',
    type: 'gauge',
    help: 'Bytes held for in-flight requests and for responses that clients have not read yet.',
    labels: ['listener']
  },
  connections: {
    name: 'kafka_server_socket_server_metrics_connection_count',
    type: 'gauge',
    help: 'Open client connections.',
    labels: ofSockets
  },
  authenticationsFailed: {
    name: 'kafka_server_socket_server_metrics_failed_authentication_total',
    type: 'counter',
    help: "Client connections refused because the client failed to authenticate or did not accept the broker's certificate.",
    labels: [...ofSockets, 'reason']
  },
  connectionsOpened: {
    name: 'kafka_server_socket_server_metrics_connection_creation_total',
    type: 'counter',
    help: 'Client connections accepted.',
    labels: ofSockets
  },
  connectionsClosed: {
    name: 'kafka_server_socket_server_metrics_connection_close_total',
    type: 'counter',
    help: 'Client connections closed.',
    labels: ofSockets
  },
  connectionsRefused: {
    name: 'gregor_listener_connections_refused_total',
    type: 'counter',
    help: 'Connections that were refused because of a connection limit, connection_creation_rate, or a shortage of file descriptors.',
    labels: ['listener']
  },
  connectionWait: {
    name: 'kafka_server_socket_server_metrics_connection_accept_throttle_time',
    type: 'gauge',
    help: 'The recent average time, in milliseconds, that new connections were delayed because of max.connection.creation.rate.',
    labels: ['listener']
  },
  addressWait: {
    name: 'kafka_server_socket_server_metrics_ip_connection_accept_throttle_time',
    type: 'gauge',
    help: 'Recent average delay in milliseconds before the broker refused a connection that exceeded connection_creation_rate.',
    labels: ['listener']
  },
  connectionsKilled: {
    name: 'gregor_listener_connections_killed_total',
    type: 'counter',
    help: 'Connections closed because the client sent something invalid or did not read its responses.',
    labels: ['listener']
  },
  connectionsIdle: {
    name: 'kafka_server_socket_server_metrics_expired_connections_killed_count',
    type: 'counter',
    help: 'Connections closed because they were idle for connections.max.idle.ms.',
    labels: ofSockets
  },
  logins: {
    name: 'kafka_server_socket_server_metrics_successful_authentication_total',
    type: 'counter',
    help: 'Successful client logins.',
    labels: ofSockets
  },
  receivedBytes: {
    name: 'kafka_server_socket_server_metrics_incoming_byte_total',
    type: 'counter',
    help: 'Bytes received from clients.',
    labels: ofSockets
  },
  sentBytes: {
    name: 'kafka_server_socket_server_metrics_outgoing_byte_total',
    type: 'counter',
    help: 'Bytes sent to clients.',
    labels: ofSockets
  },
  memoryUsed: {
    name: 'gregor_memory_share_used_bytes',
    type: 'gauge',
    help: 'Bytes in use in each memory pool within gregor.memory.max.bytes. The pools are "requests", "lists", "batches", "small", "answers" and "connections".',
    labels: ['share']
  },
  memoryMax: {
    name: 'gregor_memory_share_max_bytes',
    type: 'gauge',
    help: 'The size of each memory pool within gregor.memory.max.bytes. The pools are "requests", "lists", "batches", "small", "answers" and "connections".',
    labels: ['share']
  },
  memoryWaiting: {
    name: 'gregor_memory_share_waiting',
    type: 'gauge',
    help: 'Connections that are waiting for memory, by pool. A client needs memory from the "requests" pool to send a request, and memory from the "answers" pool to receive records.',
    labels: ['share']
  },
  memoryWaits: {
    name: 'gregor_memory_share_waits_total',
    type: 'counter',
    help: 'Number of times that a connection had to wait for memory.',
    labels: ['share']
  },
  fetchSessions: {
    name: 'kafka_server_fetchsessioncache_numincrementalfetchsessions',
    type: 'gauge',
    help: 'Incremental fetch sessions of consumers (KIP-227).'
  },
  fetchSessionPartitions: {
    name: 'kafka_server_fetchsessioncache_numincrementalfetchpartitionscached',
    type: 'gauge',
    help: 'Partitions in all incremental fetch sessions.'
  },
  fetchSessionEvictions: {
    name: 'kafka_server_fetchsessioncache_incrementalfetchsessionevictions_total',
    type: 'counter',
    help: 'Fetch sessions evicted in favor of new sessions. Their consumers fall back to full fetch requests.'
  },
  quotaByteRate: {
    name: 'kafka_server_quota_byte_rate',
    type: 'gauge',
    help: 'Bytes per second that clients with a quota produce (Produce) or fetch (Fetch). If the quota is shared by all users or by all client ids, the corresponding label is empty.',
    labels: ofQuotas
  },
  quotaRequestTime: {
    name: 'kafka_server_quota_request_time',
    type: 'gauge',
    help: 'Percentage of time that this broker spends on requests from clients that have a quota.',
    labels: ofQuotas
  },
  quotaThrottleTime: {
    name: 'kafka_server_quota_throttle_time',
    type: 'gauge',
    help: 'Recent average throttle time in milliseconds caused by a quota. ControllerMutation refers to controller_mutation_rate.',
    labels: ofQuotas
  },
  telemetryClients: {
    name: 'gregor_telemetry_clients',
    type: 'gauge',
    help: 'Clients that have requested their telemetry subscription from this broker (KIP-714).'
  },
  telemetrySeries: {
    name: 'gregor_telemetry_series',
    type: 'gauge',
    help: 'Number of series that this broker exports for metrics pushed by clients (org_apache_kafka_* and client_*).'
  },
  telemetryDropped: {
    name: 'gregor_telemetry_dropped_total',
    type: 'counter',
    help: 'Number of client data points that were dropped. A data point is dropped if metrics.client.series.max has been reached, or if another client uses the same metric name with a different type.'
  }
})
