import { type ConfigKey, configKeys, intKey, listKey } from '../config-key.ts'

/** The configs of a client metrics subscription (config resource type CLIENT_METRICS, KIP-714), named as in Kafka. */
export const clientMetricsKeys = configKeys({
  metrics: listKey({
    defaultValue: [],
    doc: 'Name prefixes of the metrics to send. * = all metrics, empty = no metrics.'
  }),
  'interval.ms': intKey({
    defaultValue: 300_000,
    min: 100,
    max: 3_600_000,
    doc: 'How often clients send the metrics.'
  }),
  match: listKey({
    defaultValue: [],
    doc: 'Selects the clients that send the metrics, as name=expression entries. A client is selected only if it matches all expressions. Valid names are client_instance_id, client_id, client_software_name, client_software_version, client_source_address and client_source_port. Empty = all clients.'
  })
})

export const allClientMetricsKeys: ReadonlyMap<string, ConfigKey> = new Map<string, ConfigKey>(
  Object.entries(clientMetricsKeys)
)
