import { defineMetrics } from '@gregor/base'

export const httpMetrics = defineMetrics({
  requests: {
    name: 'gregor_http_requests_total',
    type: 'counter',
    help: 'Requests to the console, the admin API, the HTTP interface and the schema registry, by route and status.',
    labels: ['route', 'status']
  },
  seconds: {
    name: 'gregor_http_request_seconds',
    type: 'histogram',
    help: 'The time from an HTTP request to the start of its response.',
    labels: ['route'],
    buckets: [0.005, 0.025, 0.1, 0.5, 2.5, 10]
  },
  streams: {
    name: 'gregor_http_streams',
    type: 'gauge',
    help: 'Number of streaming HTTP responses that are currently open, such as those sent to consumers.'
  }
})
