import { entryFile } from '@gregor/base'
import type { JobKind } from '@gregor/jobs'
import { inputTopicsOf, type QueryConfig, rejectedTopicOf } from '../../continuous/query-config.ts'
import { lastingDetails } from '../../continuous/run/figures.ts'
import { tableHandlers } from '../table-handlers.ts'
import { compareHandlers } from './compare-handlers.ts'
import { guardRejected, stateSettings } from './query-topics.ts'
import { runHandlers } from './run-handlers.ts'
import { checkpointsOf } from './stored-queries.ts'

export const sqlJobKind: JobKind = {
  entry: entryFile(import.meta.url, '../../io/query-task'),
  // Steps can run on any thread in Node's pool. With one malloc arena per thread, every arena would retain a step's
  // worth of memory.
  environment: { MALLOC_ARENA_MAX: '1', DUCKDB_JE_MALLOC_CONF: 'narenas:1,dirty_decay_ms:500,muzzy_decay_ms:0' },
  handlers: ({ node, owner }) => ({
    ...tableHandlers(node, owner),
    ...runHandlers(node, owner),
    ...compareHandlers(node, owner)
  }),
  status: {
    // The last transaction of a task that has just ended may still be completing, so this waits for its outcome.
    saved: async (node, job) => (await checkpointsOf(node, job, {})).map(lastingDetails),
    limits: ({ config }) => ({
      stateBytesMax: config.values['sql.state.max.bytes'],
      stateDiskBytesMax: config.values['sql.state.disk.max.bytes']
    })
  },
  topicsOf: async (_, { name, config }) => ({
    inputs: inputTopicsOf(config as QueryConfig),
    outputs: [name],
    rejects: [rejectedTopicOf(name)]
  }),
  stateSettings: (node, { name, config }) => stateSettings(node, name, config as QueryConfig),
  // A statement sets this up itself, but release 0.3.0 did not, and a tool may replace all configs of a topic.
  async maintain(node, { name, config }) {
    if (node.metadata.image.topicByName(rejectedTopicOf(name)) === undefined) return
    await guardRejected(node, name, inputTopicsOf(config as QueryConfig))
  }
}
