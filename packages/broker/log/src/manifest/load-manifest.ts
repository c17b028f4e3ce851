import { join } from 'node:path'
import { Offset } from '@gregor/base'
import { ACCEPT_LOSS_FILE, DELETED_SUFFIX, LOG_SUFFIX, MANIFEST_FILE, offsetFileName } from '../layout.ts'
import { isCompacted } from '../log-config.ts'
import { activeSegment, type LogServices, type LogState } from '../log-state.ts'
import { loadSuspects } from '../unchecked/note-suspects.ts'
import { formatManifest, type Manifest, parseManifest } from './manifest.ts'
import { listSegment, saveManifest } from './save-manifest.ts'

export interface FoundManifest {
  /** Undefined if there is no file. */
  readonly text: string | undefined
  /** Undefined if the file is missing or damaged. */
  readonly manifest: Manifest | undefined
}

export const NO_MANIFEST: FoundManifest = { text: undefined, manifest: undefined }

/** `names` are the files in the log's directory. */
export async function loadManifest(
  { fileSystem, logger }: LogServices,
  directory: string,
  names: ReadonlySet<string>
): Promise<FoundManifest> {
  if (!names.has(MANIFEST_FILE)) return NO_MANIFEST
  const path = join(directory, MANIFEST_FILE)
  const text = (await fileSystem.readFile(path)).toString()
  const saved = parseManifest(text)
  if (saved === undefined) {
    logger.warn({ path }, 'the manifest of a log is damaged; rebuilding it')
    return { text, manifest: undefined }
  }
  // On a full disk, retention leaves a `.deleted` file instead of updating the manifest. Startup removes those files.
  const segments = saved.segments.filter(
    ({ baseOffset }) => !names.has(offsetFileName(baseOffset, LOG_SUFFIX + DELETED_SUFFIX))
  )
  if (segments.length === saved.segments.length) return { text, manifest: saved }
  const manifest = { ...saved, segments }
  await fileSystem.replaceFile(path, formatManifest(manifest))
  return { text: formatManifest(manifest), manifest }
}

/** Updates the manifest of a log that has been loaded and checked, before the log changes. */
export async function adoptManifest(
  state: LogState,
  services: LogServices,
  { text, manifest, compacted, acceptsLoss }: FoundManifest & Record<'compacted' | 'acceptsLoss', boolean>
): Promise<void> {
  const mayHavePurged = compacted || (isCompacted(state.config) && state.segments.length > 1)
  state.purgedBefore = manifest?.purgedBefore ?? (mayHavePurged ? state.logEndOffset : Offset(0))
  state.compactedBefore = manifest?.compactedBefore ?? Offset(0)
  state.savedManifest = text
  loadSuspects(state, services, manifest)
  for (const segment of state.segments) listSegment(segment)
  // Keep the entry of the active segment if it still holds. Otherwise every log would need a write after a crash.
  const active = activeSegment(state)
  const [before, now] = [manifest?.segments.at(-1), active.listed]
  if (now !== undefined && manifest !== undefined && now.transactions.count === 0) {
    if (before?.baseOffset !== now.baseOffset) active.listed = undefined
    else if (before.sizeBytes <= now.sizeBytes && active.timeIndex.startsWith(before.times))
      active.listed = { ...before, transactions: now.transactions }
  }
  await saveManifest(state, services)
  if (!acceptsLoss) return
  await services.fileSystem.remove(join(state.directory, ACCEPT_LOSS_FILE))
  await services.fileSystem.syncDirectory(state.directory)
}
