import { type Logger, NO_BROKER } from '@gregor/base'
import { coordinatorPartition } from '@gregor/kafka-api'
import { openCheck } from '@gregor/migrate/io/first-start-check'
import type { MigratedNode } from '@gregor/migrate/io/start'
import type { NodeConfig } from '../config/node-config.ts'
import type { RunningNode } from './node.ts'

const DEADLINE_MS = 10_000

interface MigrationCheck {
  /** The node must be given this migration state instead of the original one. */
  readonly takenOver: MigratedNode
  readonly start: (node: RunningNode) => { stop(): Promise<void> } | undefined
}

/** After a migration from Apache Kafka, starts verifying that the cluster serves the data in Kafka's files. */
export async function openMigrationCheck(
  { run, metadata }: MigratedNode,
  { config, logger }: { readonly config: NodeConfig; readonly logger: Logger }
): Promise<MigrationCheck> {
  const startCheck = await openCheck({ metadataDir: config.metadataDir, logger })
  // The voters read only the copy of Kafka's metadata that is used to initialize the cluster.
  let wasRead = false
  const read = (): Promise<Buffer> => {
    wasRead = true
    return metadata!.read()
  }
  return {
    takenOver: { run, metadata: metadata && { ...metadata, read } },
    start: ({ controller, brokers }) =>
      startCheck?.({
        nodeId: config.nodeId,
        image: controller.image,
        broker: (id) => (api, version, request) => brokers.ask(id, api, { version, request, deadlineMs: DEADLINE_MS }),
        coordinatorOf: (topic, key) => coordinatorPartition(controller.image, { topic, key })?.leader ?? NO_BROKER,
        onMetadata: (listener) => void controller.onDelta(listener),
        isOwnCopy: () => wasRead
      })
  }
}
