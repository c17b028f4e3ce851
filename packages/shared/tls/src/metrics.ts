import { defineMetrics } from '@gregor/base'

export const tlsMetrics = defineMetrics({
  daysLeft: {
    name: 'gregor_certificate_days_left',
    type: 'gauge',
    help: "Days until a listener's certificate or any certificate in its chain expires. The value is negative if a certificate has already expired.",
    labels: ['listener']
  },
  refused: {
    name: 'gregor_certificate_refused_total',
    type: 'counter',
    help: 'Failed certificate reloads. After a failure, the listener keeps its old certificate.',
    labels: ['listener']
  }
})
