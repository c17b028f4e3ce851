import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { LOG_SUFFIX } from '@gregor/log'
import { KAFKA_METADATA_FOLDER, type Marker, MARKER_FILE } from '../marker.ts'
import { gregorFolderOf } from './gregor-folder.ts'

/** Undefined: `gregor migrate` has not built this folder. */
export function readMarker(folder: string): Marker | undefined {
  const path = join(folder, MARKER_FILE)
  if (!existsSync(path)) return undefined
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as Marker
  } catch (cause) {
    throw new Error(`${path} cannot be read: restore it, or give this user permission to read it`, { cause })
  }
}

/** Whether the node of this folder has been a member of a Gregor cluster, which may have taken records. */
export function hasRun(folder: string): boolean {
  const path = join(folder, 'meta.properties')
  return existsSync(path) && readFileSync(path, 'utf8').includes('gregor.quorum.member=true')
}

/**
 * Whether a log dir has surely never been Kafka's. Gregor uses such a folder itself: beside the root of a new disk, it would fill
 * another disk.
 */
export function isAddedLater(folder: string): boolean {
  if (existsSync(gregorFolderOf(folder))) return false
  try {
    if (!readdirSync(folder).includes('meta.properties')) return true
    return readFileSync(join(folder, 'meta.properties'), 'utf8').includes('gregor.quorum.member=')
  } catch {
    // It may be Kafka's, on a disk that is not mounted or has failed.
    return false
  }
}

/** Name and size of the last segment of Kafka's metadata log; undefined = it is gone. */
export function kafkaLogEnd(metadataDir: string): string | undefined {
  const folder = join(metadataDir, KAFKA_METADATA_FOLDER)
  const names = existsSync(folder) ? readdirSync(folder) : []
  const last = names
    .filter((name) => name.endsWith(LOG_SUFFIX))
    .toSorted()
    .at(-1)
  return last && `${last} ${statSync(join(folder, last)).size}`
}
