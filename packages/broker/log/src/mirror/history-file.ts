import { join } from 'node:path'
import { CorruptLogError } from '../errors.ts'
import { identifyDirectory } from '../flush/save-log.ts'
import { MIRROR_HISTORY_FILE } from '../layout.ts'
import type { LogServices, LogState } from '../log-state.ts'
import { saveManifest } from '../manifest/save-manifest.ts'
import { DAMAGE_ADVICE } from '../scrub/damage.ts'
import { formatMirrorHistory, type MirrorHistory, parseMirrorHistory } from './history.ts'

export async function loadMirrorHistory(services: LogServices, directory: string): Promise<MirrorHistory> {
  const path = join(directory, MIRROR_HISTORY_FILE)
  const history = parseMirrorHistory((await services.fileSystem.readFile(path)).toString())
  if (history === undefined) throw new CorruptLogError(`${path} is damaged. ${DAMAGE_ADVICE}`)
  return history
}

/** Needs exclusive access to the log's files. */
export async function saveMirrorHistory(state: LogState, services: LogServices, history: MirrorHistory): Promise<void> {
  await identifyDirectory(state, services)
  await services.fileSystem.replaceFile(join(state.directory, MIRROR_HISTORY_FILE), formatMirrorHistory(history))
  state.mirrorHistory = history
  await saveManifest(state, services)
}
