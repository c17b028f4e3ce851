import { defaultValues, type ConfigKey, type ConfigValues } from '../config-key.ts'
import { authorizerKeys } from './broker/authorizer-keys.ts'
import { balanceKeys } from './broker/balance-keys.ts'
import { connectKeys } from './broker/connect-keys.ts'
import { delegationTokenKeys } from './broker/delegation-token-keys.ts'
import { groupKeys } from './broker/group-keys.ts'
import { ignoredKeys } from './broker/ignored-keys.ts'
import { jobKeys } from './broker/job-keys.ts'
import { linkKeys } from './broker/link-keys.ts'
import { logKeys } from './broker/log-keys.ts'
import { networkKeys } from './broker/network-keys.ts'
import { nodeKeys } from './broker/node-keys.ts'
import { oauthBearerKeys } from './broker/oauthbearer-keys.ts'
import { quorumKeys } from './broker/quorum-keys.ts'
import { quotaKeys } from './broker/quota-keys.ts'
import { replicationKeys } from './broker/replication-keys.ts'
import { saslKeys } from './broker/sasl-keys.ts'
import { shareKeys } from './broker/share-keys.ts'
import { streamsKeys } from './broker/streams-keys.ts'
import { tierKeys } from './broker/tier-keys.ts'
import { tlsKeys } from './broker/tls-keys.ts'
import { topicDefaultKeys } from './broker/topic-default-keys.ts'
import { transactionKeys } from './broker/transaction-keys.ts'
import { unsupportedKeys } from './broker/unsupported-keys.ts'

/** All `server.properties` keys that a node uses. */
export const brokerKeys = {
  ...nodeKeys,
  ...quorumKeys,
  ...topicDefaultKeys,
  ...logKeys,
  ...tierKeys,
  ...linkKeys,
  ...jobKeys,
  ...connectKeys,
  ...replicationKeys,
  ...balanceKeys,
  ...groupKeys,
  ...shareKeys,
  ...streamsKeys,
  ...transactionKeys,
  ...networkKeys,
  ...quotaKeys,
  ...authorizerKeys,
  ...saslKeys,
  ...oauthBearerKeys,
  ...delegationTokenKeys,
  ...tlsKeys
} as const

export type BrokerKeyName = keyof typeof brokerKeys

/** The typed values of a node's config, by key: `config['num.partitions']`. */
export type BrokerConfigValues = ConfigValues<typeof brokerKeys>

/** The config of a node whose config file is empty. */
export const defaultBrokerConfig: BrokerConfigValues = defaultValues(brokerKeys)

/** Every key that a config file may contain, including ignored keys and keys that accept only their default value. */
export const allBrokerKeys: ReadonlyMap<string, ConfigKey> = new Map<string, ConfigKey>([
  ...Object.entries(brokerKeys),
  ...Object.entries(ignoredKeys),
  ...Object.entries(unsupportedKeys)
])

/** The dynamic broker configs that take their minimum and maximum from other broker configs. */
export const limitedBrokerKeys = [
  {
    name: 'group.streams.assignment.interval.ms',
    least: 'group.streams.min.assignment.interval.ms',
    most: 'group.streams.max.assignment.interval.ms'
  }
] as const
