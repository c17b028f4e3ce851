export * from './config-key.ts'
export * from './config-value.ts'
export { ConfigResourceType, type ConfigResourceImage, type ConfigurationsImage } from './configurations-image.ts'
export { isTierPluginKey } from './keys/broker/ignored-keys.ts'
export {
  allBrokerKeys,
  brokerKeys,
  defaultBrokerConfig,
  type BrokerConfigValues,
  type BrokerKeyName
} from './keys/broker-keys.ts'
export { formerAuthorizers, standardAuthorizer } from './keys/broker/authorizer-keys.ts'
export { RESUME_MARGIN_PERCENT } from './keys/broker/log-keys.ts'
export { PROCESSES_MAX } from './keys/broker/node-keys.ts'
export { rackAwareSelector } from './keys/broker/replication-keys.ts'
export type { groupKeys } from './keys/broker/group-keys.ts'
export type { transactionKeys } from './keys/broker/transaction-keys.ts'
export {
  allTopicKeys,
  defaultTopicConfig,
  topicKeys,
  type TopicConfigValues,
  type TopicKeyName,
  SQL_TABLE_KEY
} from './keys/topic-keys.ts'
export { allGroupKeys, consumerGroupKeys } from './keys/consumer-group-keys.ts'
export { allClientMetricsKeys } from './keys/client-metrics-keys.ts'
export {
  parseBrokerConfig,
  type BrokerConfig,
  type ConfigProblem,
  type ParsedBrokerConfig,
  type UnknownKey
} from './broker-config.ts'
export { tieredConfigProblem } from './tier-rules.ts'
export { brokerValues } from './broker-values.ts'
export type { ClientAttribute } from './client-match.ts'
export { clientMetricsSubscriptions, type ClientMetricsSubscription } from './client-metrics-subscriptions.ts'
export { brokerKey, type ListenerScope, scopedName, strayListenerKeys } from './listener-keys.ts'
export { listenerValues, ownListenerValues } from './listener-values.ts'
export { nearestName } from './nearest-name.ts'
export { oncePerOverrides } from './once-per-overrides.ts'
export { parseProperties, type Property } from './properties.ts'
export {
  listenerKeysIn,
  resolveBrokerEntry,
  resolveClientMetricsEntry,
  resolveGroupEntry,
  resolveTopicConfig,
  resolveTopicEntry,
  type ConfigEntry,
  type ConfigSynonym
} from './resolve.ts'
export type { ShareGroupConfig } from './keys/share-group-keys.ts'
export {
  configBeyondKafkaLimits,
  storedBatchBytesMax,
  keepsEveryLock,
  resolveShareGroupConfig,
  type ShareSettings
} from './share-group-config.ts'
export type { StreamsGroupConfig } from './keys/streams-group-keys.ts'
export { resolveStreamsGroupConfig, type StreamsSettings } from './streams-group-config.ts'
export { listenerProtocols, securityProtocols, type SecurityProtocol } from './security-protocol.ts'
export { brokerConfigSources, ConfigSource, type BrokerConfigSources } from './sources.ts'
export {
  checkClientMetricsConfigs,
  checkDynamicBrokerConfigs,
  checkGroupConfigs,
  checkTopicConfigs,
  type CheckedConfigs,
  cordonedDirsProblem,
  type ConfigCheck,
  type ConfigRefusal
} from './validate.ts'
export { type JaasModule, parseJaas, parseJaasFile } from './sasl/jaas.ts'
export {
  type MechanismSettings,
  type PasswordMechanism,
  readSaslSettings,
  type SaslSettings
} from './sasl/sasl-settings.ts'
export type { TokenSettings } from './sasl/token-settings.ts'
