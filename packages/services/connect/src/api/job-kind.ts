import { entryFile } from '@gregor/base'
import { type JobKind, type JobRun, openStateTopic } from '@gregor/jobs'
import { checkConfig, type ConnectorJob, maskText, pluginOf } from '../config/index.ts'
import { registryHandlers, runtimeHandlers } from '../runtime/broker-handlers.ts'
import type { ChildSettings } from '../runtime/calls.ts'
import { readStoredState } from '../runtime/stored-offsets.ts'
import { childSettings, resolveOn } from './child-settings.ts'
import { connectorCopying } from './job-copies.ts'
import { openProbe } from './measure.ts'
import { tablesInTopics } from './source-tables.ts'

export const connectorJobKind: JobKind = {
  entry: entryFile(import.meta.url, '../io/connector-process'),
  // Using a single arena saves memory, because glibc's allocator retains freed buffers separately in each arena.
  environment: { MALLOC_ARENA_MAX: '1' },
  handlers: (run) => ({
    ...registryHandlers(run.node, run.owner, pluginOf(run.job.connector!.class)?.copiesTables === true),
    ...runtimeHandlers(run.node, run.owner, run.job),
    'connect.settings': () => settingsOf(run),
    'connect.sourceTables': (topics: readonly string[]) => tablesInTopics(run, topics)
  }),
  ...connectorCopying,
  openProbe,
  async savedTables(node, job) {
    const { tables } = await readStoredState((visit) => openStateTopic(node, job).replay(visit), 'table:')
    return Array.from({ length: job.taskCount }, (_, id) =>
      tables.filter(({ owner, task }) => owner === job.id && task === id).map(({ table }) => table)
    )
  }
}

/** The secrets are read at each start, so a restart picks up a new password. The config is therefore checked again. */
async function settingsOf({ node, job, maskWith }: JobRun): Promise<ChildSettings> {
  const resolved = await resolveOn(node, (job.config as ConnectorJob).config)
  maskWith((text) => maskText(text, resolved.secrets))
  const problems =
    resolved.problems.length > 0 ? resolved.problems : checkConfig(new Map(Object.entries(resolved.config)))
  const error = problems.find(({ isWarning }) => isWarning !== true)
  if (error !== undefined) throw new Error(`The config is not valid on broker ${node.nodeId}. ${error.message}`)
  return childSettings({ node }, resolved)
}
