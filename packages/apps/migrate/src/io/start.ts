// Called at broker startup to handle directories that were migrated from Kafka. Brokers use this package only through
// this module.
import { existsSync } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Logger } from '@gregor/base'
import { LOG_SUFFIX, makeOwnCopy, offsetFileName } from '@gregor/log'
import { baseOffsetOf } from '@gregor/protocol'
import { type BorrowedSegment, KAFKA_METADATA_DIRECTORY, MARKER_FILE, type Origin, RECORDS_FILE } from '../marker.ts'
import { gregorDirectoryOf } from './gregor-directory.ts'
import { hasRun, isAddedLater, kafkaLogEnd, readMarker } from './markers.ts'
import { readBytes } from './scan-file.ts'

interface Directories {
  readonly logDirs: readonly string[]
  readonly metadataDir: string
}

const isBuilt = (directory: string): boolean => existsSync(join(directory, MARKER_FILE))

/** Returns config overrides that point to Gregor's directories. The result is empty if the node was not migrated. */
export function settingsAfterMigration(
  config: Directories & { readonly cordonedDirs: readonly string[]; readonly hasVoters: boolean }
): Map<string, string> {
  const { logDirs, metadataDir, cordonedDirs, hasVoters } = config
  const isBeside = (directory: string): boolean => !isBuilt(directory) && isBuilt(gregorDirectoryOf(directory))
  // Redirect a log directory even if its Gregor directory is missing. Gregor must never write to Kafka's directory.
  const areAll = isBeside(metadataDir)
  const moved = (directory: string): string =>
    isBeside(directory) || (areAll && !isBuilt(directory) && !isAddedLater(directory))
      ? gregorDirectoryOf(directory)
      : directory
  const settings = new Map<string, string>()
  if (logDirs.some((dir) => moved(dir) !== dir)) {
    settings.set('log.dirs', logDirs.map(moved).join())
    if (cordonedDirs.length > 0)
      settings.set('cordoned.log.dirs', cordonedDirs.map((dir) => (dir === '*' ? dir : moved(dir))).join())
  }
  if (areAll) settings.set('metadata.log.dir', moved(metadataDir))
  // Use all of Kafka's voters as bootstrap servers. The config may list only some of them, and any voter may have the
  // newest metadata.
  const voters = hasVoters || hasRun(moved(metadataDir)) ? [] : (readMarker(moved(metadataDir))?.origin?.voters ?? [])
  if (voters.length > 0) settings.set('controller.quorum.bootstrap.servers', voters.join())
  return settings
}

/** Runs before anything is written. If Gregor ran on Kafka's directories, Kafka's records would appear to be lost. */
export function rejectKafkaDirectory({ logDirs, metadataDir }: Directories): void {
  // A Gregor topic could have the same name as Kafka's metadata log.
  if (existsSync(join(metadataDir, 'metadata'))) return
  const found = [metadataDir, ...logDirs].find((directory) => existsSync(join(directory, KAFKA_METADATA_DIRECTORY)))
  if (found === undefined) return
  throw new Error(
    `${found} contains Apache Kafka data (${KAFKA_METADATA_DIRECTORY}). Nothing was changed: Kafka can still use the directory. ` +
      'To migrate the data, stop Kafka and run `gregor migrate --from FILE` with this config file. To start with no data, set log.dirs to new directories'
  )
}

export interface MigratedNode {
  readonly run: Origin['run']
  readonly metadata: (NonNullable<Origin['position']> & { read(): Promise<Buffer> }) | undefined
}

/** Checks and prepares the locked directories. Returns undefined if `gregor migrate` did not build them. */
export async function openMigrated(
  { logDirs, metadataDir }: Directories,
  logger: Logger
): Promise<MigratedNode | undefined> {
  const marker = readMarker(metadataDir)
  for (const dir of logDirs) {
    for (const segment of readMarker(dir)?.borrowed ?? []) await dropWhatKafkaAdded(dir, segment)
  }
  if (marker === undefined) return undefined
  const { origin } = marker
  if (origin === undefined)
    throw new Error(`\`gregor migrate\` was interrupted while building ${metadataDir}: run it again`)
  checkKafkaHasNotRun(metadataDir, origin, logger)
  if (!hasRun(metadataDir)) checkAllPresent({ logDirs, metadataDir }, origin)
  const { run, position } = origin
  return { run, metadata: position && { ...position, read: () => readFile(join(metadataDir, RECORDS_FILE)) } }
}

/**
 * Until a broker has started for the first time, it does not know which log directories it had under Kafka. If one of
 * them were missing, the broker would become the leader of that directory's partitions even though its logs for those
 * partitions were empty.
 */
function checkAllPresent({ logDirs, metadataDir }: Directories, origin: Origin): void {
  const there = [...new Set([metadataDir, ...logDirs])].filter(isBuilt)
  if (there.length >= origin.folders) return
  throw new Error(
    `\`gregor migrate\` built ${origin.folders} directories, but only ${there.join(', ')} can be found. Correct log.dirs, mount all disks, or run the migration again`
  )
}

function checkKafkaHasNotRun(metadataDir: string, origin: Origin, logger: Logger): void {
  const end = kafkaLogEnd(origin.kafkaMetadataDir)
  if (end === undefined || end === origin.kafkaLogEnd) return
  const problem = `Apache Kafka has used ${origin.kafkaMetadataDir} since you ran \`gregor migrate\`, and Gregor has none of the records written since then`
  if (!hasRun(metadataDir)) throw new Error(`${problem}. Stop Kafka, and run \`gregor migrate\` again on all hosts`)
  logger.warn(
    {},
    `${problem}. To continue from Kafka's data, delete Gregor's directories on all hosts and run \`gregor migrate\` again`
  )
}

/** If Kafka appended any batches after the migration, they would overlap with Gregor's next segment. */
async function dropWhatKafkaAdded(
  dir: string,
  { path: within, bytes, endOffset, inode }: BorrowedSegment
): Promise<void> {
  const path = join(dir, within)
  const found = await stat(path, { bigint: true }).catch(() => undefined)
  if (found === undefined || found.size <= bytes) return
  // If the file at this path is no longer the one that Kafka wrote, then Gregor has merged this segment and the next
  // one into a new file with the same name.
  const isKafkas =
    (found.nlink > 1 && String(found.ino) === inode) ||
    (existsSync(join(dirname(path), offsetFileName(endOffset, LOG_SUFFIX))) &&
      baseOffsetOf(await readBytes(path, bytes, 8)) === endOffset)
  if (isKafkas) await makeOwnCopy(path, bytes)
}
