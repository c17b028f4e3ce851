// What a node does with folders from Apache Kafka when it starts. A broker loads nothing else of this package but its imports.
import { existsSync } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Logger } from '@gregor/base'
import { LOG_SUFFIX, makeOwnCopy, offsetFileName } from '@gregor/log'
import { baseOffsetOf } from '@gregor/protocol'
import { type BorrowedSegment, KAFKA_METADATA_FOLDER, MARKER_FILE, type Origin, RECORDS_FILE } from '../marker.ts'
import { gregorFolderOf } from './gregor-folder.ts'
import { hasRun, isAddedLater, kafkaLogEnd, readMarker } from './markers.ts'
import { readBytes } from './scan-file.ts'

interface Folders {
  readonly logDirs: readonly string[]
  readonly metadataDir: string
}

const isBuilt = (folder: string): boolean => existsSync(join(folder, MARKER_FILE))

/** The settings that lead from Kafka's unchanged file to Gregor's folders beside Kafka's; none if it was not taken over. */
export function settingsAfterMigration(
  config: Folders & { readonly cordonedDirs: readonly string[]; readonly hasVoters: boolean }
): Map<string, string> {
  const { logDirs, metadataDir, cordonedDirs, hasVoters } = config
  const isBeside = (folder: string): boolean => !isBuilt(folder) && isBuilt(gregorFolderOf(folder))
  // Then also a log dir whose folder is lost: Gregor must never write into that of Kafka.
  const areAll = isBeside(metadataDir)
  const moved = (folder: string): string =>
    isBeside(folder) || (areAll && !isBuilt(folder) && !isAddedLater(folder)) ? gregorFolderOf(folder) : folder
  const settings = new Map<string, string>()
  if (logDirs.some((dir) => moved(dir) !== dir)) {
    settings.set('log.dirs', logDirs.map(moved).join())
    if (cordonedDirs.length > 0)
      settings.set('cordoned.log.dirs', cordonedDirs.map((dir) => (dir === '*' ? dir : moved(dir))).join())
  }
  if (areAll) settings.set('metadata.log.dir', moved(metadataDir))
  // Bootstrap servers may be only some of the voters, but any voter may have the newest metadata.
  const voters = hasVoters || hasRun(moved(metadataDir)) ? [] : (readMarker(moved(metadataDir))?.origin?.voters ?? [])
  if (voters.length > 0) settings.set('controller.quorum.bootstrap.servers', voters.join())
  return settings
}

/** Throws before anything is written when the folders belong to Apache Kafka: its records would seem to be lost. */
export function refuseKafkaFolder({ logDirs, metadataDir }: Folders): void {
  // A topic of Gregor could have the name of Kafka's metadata log.
  if (existsSync(join(metadataDir, 'metadata'))) return
  const found = [metadataDir, ...logDirs].find((folder) => existsSync(join(folder, KAFKA_METADATA_FOLDER)))
  if (found === undefined) return
  throw new Error(
    `${found} contains Apache Kafka data (${KAFKA_METADATA_FOLDER}). Nothing was changed: Kafka can still use the directory. ` +
      'To migrate the data, stop Kafka and run `gregor migrate --from FILE` with this config file. To start empty, set log.dirs to new directories'
  )
}

/** What the controller needs to know of a node that comes from Kafka. */
export interface TakenOverNode {
  readonly run: Origin['run']
  readonly metadata: (NonNullable<Origin['position']> & { read(): Promise<Buffer> }) | undefined
}

/** Checks and prepares folders that `gregor migrate` has built, once they are locked. Undefined for any others. */
export async function openTakenOver(
  { logDirs, metadataDir }: Folders,
  logger: Logger
): Promise<TakenOverNode | undefined> {
  const marker = readMarker(metadataDir)
  for (const dir of logDirs) {
    for (const segment of readMarker(dir)?.borrowed ?? []) await dropWhatKafkaAdded(dir, segment)
  }
  if (marker === undefined) return undefined
  const { origin } = marker
  if (origin === undefined)
    throw new Error(`\`gregor migrate\` was interrupted while building ${metadataDir}: run it again`)
  checkKafkaRested(metadataDir, origin, logger)
  if (!hasRun(metadataDir)) checkAllThere({ logDirs, metadataDir }, origin)
  const { run, position } = origin
  return { run, metadata: position && { ...position, read: () => readFile(join(metadataDir, RECORDS_FILE)) } }
}

/** Before its first start a broker does not know which log dirs it had. It would lead the partitions of a lost one, empty. */
function checkAllThere({ logDirs, metadataDir }: Folders, origin: Origin): void {
  const there = [...new Set([metadataDir, ...logDirs])].filter(isBuilt)
  if (there.length >= origin.folders) return
  throw new Error(
    `\`gregor migrate\` built ${origin.folders} directories, but only ${there.join(', ')} can be found. Correct log.dirs, mount all disks, or run it again`
  )
}

function checkKafkaRested(metadataDir: string, origin: Origin, logger: Logger): void {
  const end = kafkaLogEnd(origin.kafkaMetadataDir)
  if (end === undefined || end === origin.kafkaLogEnd) return
  const problem = `Apache Kafka has run on ${origin.kafkaMetadataDir} since \`gregor migrate\`, and Gregor has none of the records written since then`
  if (!hasRun(metadataDir)) throw new Error(`${problem}. Stop Kafka, and run \`gregor migrate\` again on all hosts`)
  logger.warn(
    {},
    `${problem}. To continue from Kafka's data, delete Gregor's directories on all hosts and run \`gregor migrate\` again`
  )
}

/** Kafka's further batches would overlap with Gregor's next segment. */
async function dropWhatKafkaAdded(
  dir: string,
  { path: within, bytes, endOffset, inode }: BorrowedSegment
): Promise<void> {
  const path = join(dir, within)
  const found = await stat(path, { bigint: true }).catch(() => undefined)
  if (found === undefined || found.size <= bytes) return
  // Otherwise Gregor has merged the two segments into a file of this name.
  const isKafkas =
    (found.nlink > 1 && String(found.ino) === inode) ||
    (existsSync(join(dirname(path), offsetFileName(endOffset, LOG_SUFFIX))) &&
      baseOffsetOf(await readBytes(path, bytes, 8)) === endOffset)
  if (isKafkas) await makeOwnCopy(path, bytes)
}
