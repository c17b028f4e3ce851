import type { BrokerConfig, BrokerConfigValues } from '@gregor/config'

/** An Apache Kafka node, as described by its `server.properties`. */
export interface KafkaNode {
  readonly nodeId: number
  readonly roles: { readonly broker: boolean; readonly controller: boolean }
  readonly logDirs: readonly string[]
  readonly metadataDir: string
  readonly values: BrokerConfigValues
  readonly broker: Pick<BrokerConfig, 'explicit'>
}

export function kafkaDirectoriesOf({ roles, logDirs, metadataDir }: KafkaNode): string[] {
  return [...new Set([metadataDir, ...(roles.broker ? logDirs : [])])]
}
