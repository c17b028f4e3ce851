import { booleanKey, configKeys, longKey } from '../../config-key.ts'

/** How partitions are spread over the brokers. */
export const balanceKeys = configKeys({
  'gregor.balance.enable': booleanKey({
    defaultValue: true,
    dynamic: true,
    own: true,
    doc: 'The active controller moves partitions, so that brokers have even numbers of replicas, data, writes and leaders. A new broker takes its share.'
  }),
  'gregor.balance.replace.after.ms': longKey({
    defaultValue: 900_000,
    min: 1,
    also: -1,
    dynamic: true,
    own: true,
    doc: 'When a broker has been down for this long, other brokers copy the replicas that it had. -1 = never.'
  }),
  'gregor.drain': booleanKey({
    defaultValue: false,
    dynamic: true,
    own: true,
    whileRunning: true,
    doc: 'This broker gives all its replicas to others, and gets no new ones. `gregor brokers drain` sets it.'
  })
})
