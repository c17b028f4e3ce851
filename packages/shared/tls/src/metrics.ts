import { defineMetrics } from '@gregor/base'

export const tlsMetrics = defineMetrics({
  daysLeft: {
    name: 'gregor_certificate_days_left',
    type: 'gauge',
    help: 'Days until the certificate of a listener expires, or one that vouches for it; negative = it has expired.',
    labels: ['listener']
  },
  refused: {
    name: 'gregor_certificate_refused_total',
    type: 'counter',
    help: 'New certificates that a listener could not use, so that it kept the old ones.',
    labels: ['listener']
  }
})
