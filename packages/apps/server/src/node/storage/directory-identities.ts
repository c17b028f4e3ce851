import { asError, ShortageRetry } from '@gregor/base'
import { isDiskFailure, type LogManager } from '@gregor/log'
import type { NodeConfig } from '../../config/node-config.ts'
import {
  type DirectoryIdentity,
  readDirectoryIdentities,
  storageIdOf,
  writeDirectoryIdentity
} from './meta-properties.ts'
import type { Platform } from '../platform.ts'

/** How long a write may wait for free space or file descriptors before the process exits. */
const WRITE_TIMEOUT_MS = 10_000

/** A node can run with a failed log directory, but not without the directory of its metadata log. */
function throwIfFatal(config: NodeConfig, folder: string, error: Error): void {
  if (folder === config.metadataDir || !isDiskFailure(error)) throw error
}

/** Reads meta.properties in every directory of a node. Also returns the log directories that could not be read. */
export async function readIdentities(
  config: NodeConfig,
  platform: Platform
): Promise<{
  readonly identities: DirectoryIdentity[]
  readonly unreadable: ReadonlyMap<string, Error>
}> {
  const { nodeId, logDirs, metadataDir } = config
  const unreadable = new Map<string, Error>()
  const leaveOut = (folder: string, error: Error): void => {
    throwIfFatal(config, folder, error)
    unreadable.set(folder, error)
  }
  const folders = [...new Set([...logDirs, metadataDir])]
  return { identities: await readDirectoryIdentities({ ...platform, folders, nodeId, leaveOut }), unreadable }
}

/** Keeps meta.properties up to date in every online directory of a running node. */
export class DirectoryIdentities {
  readonly #config: NodeConfig
  readonly #platform: Platform
  readonly #logs: LogManager
  readonly #retry: ShortageRetry
  #identities: readonly DirectoryIdentity[]
  #lastWrite: Promise<void> = Promise.resolve()

  constructor(
    identities: readonly DirectoryIdentity[],
    { config, platform, logs }: { config: NodeConfig; platform: Platform; logs: LogManager }
  ) {
    this.#config = config
    this.#platform = platform
    this.#logs = logs
    this.#retry = new ShortageRetry(platform)
    this.#identities = identities.filter(({ folder }) => !logs.offlineDirs.includes(folder))
  }

  get clusterId(): string | undefined {
    return this.#identities.find(({ clusterId }) => clusterId !== undefined)?.clusterId
  }

  get storageId(): ReturnType<typeof storageIdOf> {
    return storageIdOf(this.#identities, this.#config)
  }

  /** This must complete before other nodes learn the directory ids, because the ids have to survive a crash. */
  persist(): Promise<void> {
    const { logDirs, metadataDir } = this.#config
    if (metadataDir !== logDirs[0]) this.#setInMetadataDir({ storageId: this.storageId })
    return this.update({})
  }

  /** Updates every directory. Updates are serialized, because they replace the same files. */
  update(changes: Partial<Pick<DirectoryIdentity, 'clusterId' | 'quorumMember'>>): Promise<void> {
    const identities = this.#identities.map((identity) => ({ ...identity, ...changes }))
    this.#identities = identities
    this.#lastWrite = this.#lastWrite.then(async () => {
      await Promise.all(identities.map((identity) => this.#write(identity)))
    })
    return this.#lastWrite
  }

  /** Gives the metadata log a new directory id. The storage id, which identifies the broker's disks, stays the same. */
  replaceDirectoryId(directoryId: DirectoryIdentity['directoryId']): Promise<void> {
    this.#setInMetadataDir({ directoryId, storageId: this.storageId })
    return this.update({})
  }

  #setInMetadataDir(changes: Partial<DirectoryIdentity>): void {
    this.#identities = this.#identities.map((identity) =>
      identity.folder === this.#config.metadataDir ? { ...identity, ...changes } : identity
    )
  }

  async #write(identity: DirectoryIdentity): Promise<void> {
    const { folder } = identity
    if (this.#logs.offlineDirs.includes(folder)) return
    this.#retry.waitUpTo(WRITE_TIMEOUT_MS)
    const write = (): Promise<void> => writeDirectoryIdentity(identity, this.#platform.fileSystem)
    await this.#retry.run(folder, write).catch((cause: unknown) => {
      const error = asError(cause)
      throwIfFatal(this.#config, folder, error)
      this.#logs.failDir(folder, error)
    })
  }
}
