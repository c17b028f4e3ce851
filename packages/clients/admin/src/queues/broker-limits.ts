import { type Cluster, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { brokerValues } from '../brokers/broker-values.ts'
import { queueKeys } from './settings.ts'

/**
 * Throws if a broker would clamp the number of attempts or the lock duration. The controller checks only its own limits,
 * but each partition leader applies the limits in its own config file. Returns a warning for each setting that
 * could not be checked on some brokers. That is not an error, because setting up a queue does not require the permission
 * to read broker configs.
 */
export async function checkBrokerLimits(
  cluster: Cluster,
  changed: Readonly<Record<string, string>>
): Promise<string[]> {
  const warnings: string[] = []
  for (const key of [queueKeys.tries, queueKeys.lockMs].filter((one) => one in changed)) {
    const value = Number(changed[key])
    const [minKey, maxKey] = [key.replace('share', 'group.share.min'), key.replace('share', 'group.share.max')]
    const unchecked: number[] = []
    for (const broker of (await cluster.brokers()).keys()) {
      const limits = await brokerValues(cluster, broker, [minKey, maxKey])
      if (!limits.has(minKey) || !limits.has(maxKey)) unchecked.push(broker)
      const exceeded =
        value < Number(limits.get(minKey)) ? minKey : value > Number(limits.get(maxKey)) ? maxKey : undefined
      if (exceeded !== undefined)
        throw new KafkaError(
          `broker ${broker} does not allow ${key}=${value}, because it has ${exceeded}=${limits.get(exceeded)}; change that limit in the broker's config file`,
          { code: ErrorCode.INVALID_CONFIG }
        )
    }
    if (unchecked.length > 0)
      warnings.push(
        `${key}=${value} was not checked against the limits of ${unchecked.length === 1 ? 'broker' : 'brokers'} ${unchecked.join(', ')}, because those limits could not be read; reading them requires a reachable broker and the DescribeConfigs permission on the cluster. A broker uses its own limit if the value is outside ${minKey} to ${maxKey}`
      )
  }
  return warnings
}
