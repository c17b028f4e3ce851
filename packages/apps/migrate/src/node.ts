import type { BrokerConfig, BrokerConfigValues } from '@gregor/config'

/** A node of Apache Kafka, as its `server.properties` describes it. */
export interface KafkaNode {
  readonly nodeId: number
  readonly roles: { readonly broker: boolean; readonly controller: boolean }
  readonly logDirs: readonly string[]
  readonly metadataDir: string
  readonly values: BrokerConfigValues
  readonly broker: Pick<BrokerConfig, 'explicit'>
}

/** The folders that Kafka has used, that of the metadata log first. */
export function kafkaFoldersOf({ roles, logDirs, metadataDir }: KafkaNode): string[] {
  return [...new Set([metadataDir, ...(roles.broker ? logDirs : [])])]
}
