import { configKeys, longKey } from '../../config-key.ts'

const defaultOf = (topicKey: string, defaultValue: number, min: number): ReturnType<typeof longKey> =>
  longKey({ defaultValue, min, dynamic: true, doc: `The default of the topic config ${topicKey}.` })

/** Tiered storage (KIP-405). */
export const tierKeys = configKeys({
  'log.local.retention.ms': defaultOf('local.retention.ms', -2, -2),
  'log.local.retention.bytes': defaultOf('local.retention.bytes', -2, -2),
  'log.remote.copy.lag.ms': defaultOf('remote.copy.lag.ms', 0, -1),
  'log.remote.copy.lag.bytes': defaultOf('remote.copy.lag.bytes', -1, -1)
})
