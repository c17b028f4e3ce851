import { booleanKey, configKeys, longKey } from '../../config-key.ts'

export const balanceKeys = configKeys({
  'gregor.balance.enable': booleanKey({
    defaultValue: true,
    dynamic: true,
    own: true,
    doc: 'Whether the active controller moves partitions to keep brokers balanced. It balances replicas, data, writes and leaders. A new broker receives its share automatically.'
  }),
  'gregor.balance.replace.after.ms': longKey({
    defaultValue: 900_000,
    min: 1,
    also: -1,
    dynamic: true,
    own: true,
    doc: 'How long a broker may be down before its replicas are rebuilt on other brokers. -1 = never.'
  }),
  'gregor.drain': booleanKey({
    defaultValue: false,
    dynamic: true,
    own: true,
    whileRunning: true,
    doc: 'Whether this broker is being drained. A drain moves all replicas off the broker and places no new ones on it. Set by `gregor brokers drain`.'
  })
})
