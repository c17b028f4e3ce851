import type { TopicConfigValues } from './keys/topic-keys.ts'

const AS_RETENTION = -2
const UNLIMITED = -1

/** Describes the first conflict, if any, between a tiered topic's effective configs (KIP-405, KIP-950, KIP-1241). */
export function tieredConfigProblem(config: TopicConfigValues): string | undefined {
  if (config['cleanup.policy'].includes('compact')) {
    return 'A topic with remote.storage.enable=true needs cleanup.policy=delete or an empty policy: objects in the bucket are never compacted'
  }
  return limitProblem(config, 'ms') ?? limitProblem(config, 'bytes')
}

function limitProblem(config: TopicConfigValues, unit: 'ms' | 'bytes'): string | undefined {
  const [totalKey, localKey, lagKey] = [
    `retention.${unit}`,
    `local.retention.${unit}`,
    `remote.copy.lag.${unit}`
  ] as const
  const [total, local, lag] = [config[totalKey], config[localKey], config[lagKey]]
  if (total >= 0 && (local === UNLIMITED || local > total)) {
    return `${localKey} (${local === UNLIMITED ? '-1, no limit' : local}) must not be above ${totalKey} (${total}), which applies to local and remote data together`
  }
  if (config['remote.log.copy.disable'] && local !== AS_RETENTION && local !== total) {
    return `With remote.log.copy.disable=true, new records stay on the brokers until ${totalKey} is reached: set ${localKey} to -2, or set both configs to the same value`
  }
  const [keptKey, kept] = local === AS_RETENTION ? [totalKey, total] : [localKey, local]
  if (kept < 0 || lag <= kept) return undefined
  return `${lagKey} (${lag}) must not be above ${keptKey} (${kept}): a segment stays on the brokers until it is uploaded`
}
