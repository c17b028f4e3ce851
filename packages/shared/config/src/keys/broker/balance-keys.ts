import { booleanKey, configKeys, longKey } from '../../config-key.ts'

export const balanceKeys = configKeys({
  'gregor.balance.enable': booleanKey({
    defaultValue: true,
    dynamic: true,
    own: true,
    doc: 'Whether the active controller moves partitions to balance replicas, data, writes and leaders across brokers. A new broker receives its share automatically.'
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
    doc: 'Whether all replicas are moved off this broker and no new ones are placed on it. Set by `gregor brokers drain`.'
  })
})
