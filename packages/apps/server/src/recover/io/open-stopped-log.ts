import { cp, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLogger } from '@gregor/base'
import { createLevelRaftStorage, type RaftStorage } from '@gregor/controller'
import { claimDirectories, DirectoryLockedError, nodeFileSystem, nodeDirectoryLocks } from '@gregor/log'
import { CommandError } from '@gregor/cli/errors'
import type { NodeConfig } from '../../config/node-config.ts'
import { nodeRandom } from '../../io/node-ports.ts'
import { readDirectoryIdentities } from '../../node/storage/meta-properties.ts'

const ports = { fileSystem: nodeFileSystem, logger: silentLogger }

/**
 * Runs `work` on a node's metadata log while holding the directory lock. With `onCopy`, `work` gets a temporary copy
 * instead, so the node can keep running. The copy is needed because merely opening a LevelDB database rewrites its
 * files.
 */
export async function withMetadataLog<Value>(
  { nodeId, metadataDir }: NodeConfig,
  { onCopy }: { readonly onCopy: boolean },
  work: (storage: RaftStorage) => Promise<Value>
): Promise<Value> {
  if ((await nodeFileSystem.stat(join(metadataDir, 'metadata'))) === undefined) {
    throw new CommandError(
      `there is no metadata log in ${metadataDir}. Run this command on a controller that still has its metadata log`
    )
  }
  const { directory, release } = await (onCopy ? copyOf(metadataDir) : lock(metadataDir, nodeId))
  try {
    const leaveOut = (_: string, error: Error): never => {
      throw error
    }
    const folders = [metadataDir]
    const [identity] = await readDirectoryIdentities({ ...ports, folders, nodeId, random: nodeRandom, leaveOut })
    const { directoryId, sealed, quorumMember: expectExisting } = identity!
    const folder = join(directory, 'metadata')
    const storage = createLevelRaftStorage(
      { directory: folder, nodeId, directoryId, sealed, expectExisting },
      silentLogger
    )
    try {
      return await work(storage)
    } finally {
      await storage.close()
    }
  } finally {
    await release()
  }
}

interface Claim {
  readonly directory: string
  readonly release: () => Promise<void>
}

async function lock(directory: string, nodeId: number): Promise<Claim> {
  try {
    const claimed = await claimDirectories({
      ...ports,
      directories: [directory],
      metadataDirectory: directory,
      locks: nodeDirectoryLocks
    })
    return { directory, release: () => claimed.release() }
  } catch (error) {
    if (!(error instanceof DirectoryLockedError)) throw error
    throw new CommandError(
      `node ${nodeId} is running: ${directory} is locked. Stop the node, then run this command again`
    )
  }
}

async function copyOf(metadataDir: string): Promise<Claim> {
  const directory = await mkdtemp(join(tmpdir(), 'gregor-recover-'))
  const release = (): Promise<void> => rm(directory, { recursive: true, force: true })
  try {
    // Copy the end marker first, because a log that is older than its marker is considered damaged.
    for (const name of ['metadata.end', 'metadata']) {
      const from = join(metadataDir, name)
      if ((await nodeFileSystem.stat(from)) !== undefined) await cp(from, join(directory, name), { recursive: true })
    }
  } catch (error) {
    await release()
    throw error
  }
  return { directory, release }
}
