import { defineMetrics } from '@gregor/base'

export const tlsMetrics = defineMetrics({
  daysLeft: {
    name: 'gregor_certificate_days_left',
    type: 'gauge',
    help: "Days until a listener's certificate, or a certificate in its chain, expires. Negative if it has expired.",
    labels: ['listener']
  },
  refused: {
    name: 'gregor_certificate_refused_total',
    type: 'counter',
    help: 'Certificate reloads that failed, so that the listener kept its old certificate.',
    labels: ['listener']
  }
})
