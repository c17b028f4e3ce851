import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { LOG_SUFFIX } from '@gregor/log'
import { KAFKA_METADATA_DIRECTORY, type Marker, MARKER_FILE } from '../marker.ts'
import { gregorDirectoryOf } from './gregor-directory.ts'

/** Returns undefined if the directory was not built by `gregor migrate`. */
export function readMarker(directory: string): Marker | undefined {
  const path = join(directory, MARKER_FILE)
  if (!existsSync(path)) return undefined
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as Marker
  } catch (cause) {
    throw new Error(`${path} cannot be read: restore it, or give this user permission to read it`, { cause })
  }
}

/** Whether this directory's node has joined a Gregor cluster. If so, the cluster may have accepted new records. */
export function hasRun(directory: string): boolean {
  const path = join(directory, 'meta.properties')
  return existsSync(path) && readFileSync(path, 'utf8').includes('gregor.quorum.member=true')
}

/**
 * True if Kafka has definitely never used this log directory. In that case, Gregor stores its data in the directory
 * itself. The directory may be the mount point of a new disk, and a sibling directory would not be on that disk.
 */
export function isAddedLater(directory: string): boolean {
  if (existsSync(gregorDirectoryOf(directory))) return false
  try {
    if (!readdirSync(directory).includes('meta.properties')) return true
    return readFileSync(join(directory, 'meta.properties'), 'utf8').includes('gregor.quorum.member=')
  } catch {
    // The directory may belong to Kafka and be on a disk that is unmounted or has failed.
    return false
  }
}

/** Returns the name and size of the last segment of Kafka's metadata log, or undefined if the log is gone. */
export function kafkaLogEnd(metadataDir: string): string | undefined {
  const directory = join(metadataDir, KAFKA_METADATA_DIRECTORY)
  const names = existsSync(directory) ? readdirSync(directory) : []
  const last = names.toSorted().findLast((name) => name.endsWith(LOG_SUFFIX))
  return last && `${last} ${statSync(join(directory, last)).size}`
}
