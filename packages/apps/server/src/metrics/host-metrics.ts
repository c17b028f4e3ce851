import { defineMetrics } from '@gregor/base'

/** The metrics that a host adds to the metrics of its brokers. */
export const hostMetrics = defineMetrics({
  brokerUp: {
    name: 'gregor_host_broker_up',
    type: 'gauge',
    help: 'The value is 1 if a broker responded to this scrape, and 0 otherwise. Reported only by a host that runs several brokers (gregor.processes).',
    labels: ['node']
  }
})
