import { join } from 'node:path'
import { randomUuid } from '@gregor/base'
import { type RaftStorage, RaftStorageError, type StoredRaft } from '@gregor/controller'
import type { NodeConfig } from '../config/node-config.ts'
import type { DirectoryIdentity } from './meta-properties.ts'
import type { Platform } from './platform.ts'

/** The metadata log as found at the start. */
export interface MetadataLog {
  readonly storage: RaftStorage
  /**
   * The id of this node in the quorum: that of the folder, or a new one when the log was lost, because the other voters rely on
   * what the old log has promised. It is stored only after they have admitted it.
   */
  readonly directoryId: string
  readonly isLost: boolean
}

/**
 * Opens the metadata log before anything in the folders is changed. When the log was lost, the other voters restore it. A node
 * that is the only voter does not start, because it would create a cluster without topics.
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

/** Hands the loaded log to the first caller and does not keep it, because it may take many megabytes. */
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
