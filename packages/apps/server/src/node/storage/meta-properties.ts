import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { asError, type FileSystem, type Logger, type Random, randomUuid } from '@gregor/base'
import { parseProperties } from '@gregor/config'

/** The contents of `meta.properties` in a data directory. The file has Kafka's format, with additional keys. */
export interface DirectoryIdentity {
  readonly folder: string
  readonly nodeId: number
  /** Undefined until the cluster exists. */
  readonly clusterId: string | undefined
  readonly directoryId: string
  /** `gregor.quorum.member`: this node has a metadata log, so a missing log must be treated as data loss. */
  readonly quorumMember: boolean
  /**
   * `gregor.storage.id`: the storage id that this node registers with. It is stored in the metadata directory, but only
   * if it differs from the `directory.id` of the first log directory. The ids differ if the log directory is offline,
   * or if it was given a new id when the metadata log was recreated.
   */
  readonly storageId?: string | undefined
  /**
   * `gregor.metadata.sealed`: true if every version that has written to the metadata log since this key was set also
   * writes seals (checksums).
   */
  readonly sealed: boolean
}

/** Thrown if the directories belong to another node or to different clusters. */
class DirectoryIdentityError extends Error {
  override readonly name = 'DirectoryIdentityError'
}

const fileName = 'meta.properties'
/** A backup copy, used if the main file is damaged. */
const copyName = `${fileName}.copy`
/** In each of the two files, the first line is a checksum of the remaining lines. */
const checksumKey = 'gregor.checksum'

/** Also creates identities for new log directories, and checks that all directories belong to this node. */
export async function readDirectoryIdentities(options: {
  readonly folders: readonly string[]
  readonly nodeId: number
  readonly fileSystem: FileSystem
  readonly random: Random
  readonly logger: Logger
  /** Called for an unreadable directory, which is then skipped. Throws if the node needs that directory. */
  readonly leaveOut: (folder: string, error: Error) => void
}): Promise<DirectoryIdentity[]> {
  const { folders, nodeId, random, leaveOut } = options
  const identities: DirectoryIdentity[] = []
  for (const folder of folders) {
    let found: DirectoryIdentity | undefined
    try {
      found = await readIdentity(folder, options)
    } catch (error) {
      if (error instanceof DirectoryIdentityError) throw error
      leaveOut(folder, asError(error))
      continue
    }
    if (found !== undefined && found.nodeId !== nodeId) {
      throw new DirectoryIdentityError(
        `the directory belongs to node ${found.nodeId} according to ${join(folder, fileName)}, but node.id is ${nodeId}: correct log.dirs or node.id`
      )
    }
    identities.push(
      found ?? {
        folder,
        nodeId,
        clusterId: undefined,
        directoryId: randomUuid(random),
        quorumMember: false,
        sealed: true
      }
    )
  }
  const clusters = new Set(identities.flatMap(({ clusterId }) => clusterId ?? []))
  if (clusters.size > 1) {
    throw new DirectoryIdentityError(
      `the directories in log.dirs belong to different clusters (${[...clusters].join(', ')}): correct log.dirs`
    )
  }
  return identities
}

/**
 * Returns the id that the controller uses to identify this node's storage. If an id is stored with the metadata log,
 * that id is used. Otherwise, the id of the first log directory is used. If the storage id were to change, the
 * controller would assume that the broker had lost all its data.
 */
export function storageIdOf(
  identities: readonly DirectoryIdentity[],
  folders: { readonly logDirs: readonly string[]; readonly metadataDir: string }
): string {
  const first = identities.find(({ folder }) => folder === folders.logDirs[0])
  const ofMetadata = identities.find(({ folder }) => folder === folders.metadataDir)!
  if (first === undefined || first === ofMetadata) return ofMetadata.storageId ?? ofMetadata.directoryId
  return first.directoryId
}

/** Writes an identity durably, unless the file is already up to date. */
export async function writeDirectoryIdentity(identity: DirectoryIdentity, fileSystem: FileSystem): Promise<void> {
  const { folder, nodeId, clusterId, directoryId, quorumMember, storageId } = identity
  const lines = [
    'version=1',
    `node.id=${nodeId}`,
    ...(clusterId === undefined ? [] : [`cluster.id=${clusterId}`]),
    `directory.id=${directoryId}`,
    `gregor.quorum.member=${quorumMember}`,
    'gregor.metadata.sealed=true',
    ...(storageId === undefined ? [] : [`gregor.storage.id=${storageId}`])
  ]
  const text = sealed(`${lines.join('\n')}\n`)
  for (const path of [join(folder, copyName), join(folder, fileName)]) {
    if ((await readText(path, fileSystem)) !== text) await fileSystem.replaceFile(path, text)
  }
}

async function readText(path: string, fileSystem: FileSystem): Promise<string | undefined> {
  return (await fileSystem.stat(path)) && (await fileSystem.readFile(path)).toString('utf8')
}

function sealed(text: string): string {
  return `${checksumKey}=${crc32(text).toString(16)}\n${text}`
}

/** A file without a checksum is accepted, because it was written by Kafka, by 0.1.0 or by hand. */
function isIntact(text: string): boolean {
  if (!text.includes(`${checksumKey}=`)) return text.includes('directory.id=')
  return text === sealed(text.slice(text.indexOf('\n') + 1))
}

/** Returns the contents of the file, or of its backup copy if the file is damaged. */
async function readIntact(
  folder: string,
  { fileSystem, logger }: { readonly fileSystem: FileSystem; readonly logger: Logger }
): Promise<string | undefined> {
  const path = join(folder, fileName)
  const text = await readText(path, fileSystem)
  if (text === undefined || isIntact(text)) return text
  const copy = await readText(join(folder, copyName), fileSystem)
  if (copy === undefined || !isIntact(copy)) return text
  logger.warn(
    { path },
    `the checksum of ${fileName} is wrong, so the backup copy is used. To edit the file by hand, remove the ${checksumKey} line`
  )
  return copy
}

async function readIdentity(
  folder: string,
  platform: { readonly fileSystem: FileSystem; readonly logger: Logger }
): Promise<DirectoryIdentity | undefined> {
  const path = join(folder, fileName)
  const text = await readIntact(folder, platform)
  if (text === undefined) return undefined
  const values = new Map(parseProperties(text).map(({ key, value }) => [key, value]))
  const nodeId = Number(values.get('node.id') ?? values.get('broker.id') ?? Number.NaN)
  const directoryId = values.get('directory.id')
  if (!Number.isInteger(nodeId) || directoryId === undefined) {
    const key = Number.isInteger(nodeId) ? 'directory.id' : 'node.id'
    throw new DirectoryIdentityError(`${path} has no ${key}: restore the file, or remove the directory if it is empty`)
  }
  return {
    folder,
    nodeId,
    clusterId: values.get('cluster.id'),
    directoryId,
    quorumMember: values.get('gregor.quorum.member') === 'true',
    sealed: values.get('gregor.metadata.sealed') === 'true',
    storageId: values.get('gregor.storage.id')
  }
}
