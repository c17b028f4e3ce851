import { join } from 'node:path'
import { randomUuid } from '@gregor/base'
import { type RaftStorage, RaftStorageError, type StoredRaft } from '@gregor/controller'
import type { NodeConfig } from '../../config/node-config.ts'
import type { DirectoryIdentity } from './meta-properties.ts'
import type { Platform } from '../platform.ts'

export interface MetadataLog {
  readonly storage: RaftStorage
  /**
   * This node's directory id in the quorum. Normally, it is the id of the directory itself. If the log was lost, the
   * node needs a new id, because the other voters rely on the votes and acknowledgements that were stored in the old
   * log. The new id is persisted only after the other voters have admitted the node under that id.
   */
  readonly directoryId: string
  readonly isLost: boolean
}

/**
 * Opens the metadata log before anything in the directories is changed. If the log was lost, the node restores it from
 * the other voters. If there are no other voters to restore it from, startup fails, because the node would otherwise
 * create an empty cluster.
 */
export async function openMetadataLog(
  { nodeId, metadataDir, voters, bootstrapServers }: NodeConfig,
  { createRaftStorage, random }: Platform,
  identities: readonly DirectoryIdentity[]
): Promise<MetadataLog> {
  const { directoryId, sealed } = identities.find(({ folder }) => folder === metadataDir)!
  const storage = createRaftStorage({
    directory: join(metadataDir, 'metadata'),
    nodeId,
    directoryId,
    sealed,
    expectExisting: identities.some(({ quorumMember }) => quorumMember)
  })
  const stored = await storage.load()
  const { lost } = stored
  const isAlone = voters.every(({ id }) => id === nodeId) && bootstrapServers.length === 0
  if (lost !== undefined && isAlone) {
    await storage.close()
    throw new RaftStorageError(`${lost.reason}, and this node is the only voter: ${lost.remedy}`)
  }
  return {
    storage: alreadyLoaded(storage, stored),
    directoryId: lost === undefined ? directoryId : randomUuid(random),
    isLost: lost !== undefined
  }
}

/** Passes the loaded log to the first caller and then drops the reference, because the log may use many megabytes. */
function alreadyLoaded(storage: RaftStorage, stored: StoredRaft): RaftStorage {
  let waiting: StoredRaft | undefined = stored
  return {
    load() {
      const loaded = waiting
      waiting = undefined
      return loaded === undefined ? storage.load() : Promise.resolve(loaded)
    },
    write: (write) => storage.write(write),
    compact: (snapshot, firstIndex) => storage.compact(snapshot, firstIndex),
    close: () => storage.close()
  }
}
