import { type JobRun, jobsOf, openStateTopic } from '@gregor/jobs'
import { configOf } from '../config/index.ts'
import { fingerprintsOf } from '../connectors/postgres/follow/memory.ts'
import { entriesOf } from '../connectors/postgres/reads/entries.ts'
import type { CapturedTable } from '../runtime/calls.ts'
import { readStoredState } from '../runtime/stored-offsets.ts'
import { topicRouter } from '../transforms/routed-topic.ts'
import { resolveOn } from './child-settings.ts'
import { isPostgresSource } from './snapshots.ts'
import { isConnector } from './stored-connectors.ts'

/** Returns the tables that Postgres sources write to these topics. */
export async function tablesInTopics({ node, owner }: JobRun, topics: readonly string[]): Promise<CapturedTable[]> {
  const wanted = new Set(topics)
  const tables: CapturedTable[] = []
  for (const job of (await jobsOf(node).definitions(owner)).filter(isConnector).filter(isPostgresSource)) {
    const { config } = configOf((await resolveOn(node, job.config.config)).config)
    const prefix = config.string('topic.prefix')
    if (!config.given.has('transforms') && !topics.some((topic) => topic.startsWith(prefix))) continue
    const { offsets } = await readStoredState((visit) => openStateTopic(node, job).replay(visit), 'offset:')
    const route = topicRouter(config)
    const hasOldRows = !['no_data', 'never'].includes(config.string('snapshot.mode'))
    for (const { schema, name, topic: source } of fingerprintsOf(entriesOf(config, offsets)).values()) {
      const topic = route(source)
      const fields = { name: prefix, db: config.string('database.dbname'), schema, table: name }
      if (topic !== undefined && wanted.has(topic))
        tables.push({ connector: job.name, topic, source, fields, hasOldRows })
    }
  }
  return tables
}
