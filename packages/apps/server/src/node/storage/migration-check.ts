import { type Logger, NO_BROKER } from '@gregor/base'
import { coordinatorPartition } from '@gregor/kafka-api'
import { openCheck } from '@gregor/migrate/io/first-start-check'
import type { MigratedNode } from '@gregor/migrate/io/start'
import type { NodeConfig } from '../../config/node-config.ts'
import type { RunningNode } from '../node.ts'

const DEADLINE_MS = 10_000

interface MigrationCheck {
  /** A wrapper around the migration state. Pass it to the node instead of the original. */
  readonly takenOver: MigratedNode
  readonly start: (node: RunningNode) => { stop(): Promise<void> } | undefined
}

/** Prepares the post-migration check, which verifies that the data served by the cluster matches Kafka's files. */
export async function openMigrationCheck(
  { run, metadata }: MigratedNode,
  { config, logger }: { readonly config: NodeConfig; readonly logger: Logger }
): Promise<MigrationCheck> {
  const startCheck = await openCheck({ metadataDir: config.metadataDir, logger })
  // The voters read only one copy of Kafka's metadata: the one that initializes the cluster.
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
