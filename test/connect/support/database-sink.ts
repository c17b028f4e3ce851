import { parseJson, type Schema, type Value } from '@gregor/data'
import { databasePlugins } from '../../../packages/services/connect/src/connectors/database/plugins.ts'
import type {
  AssignedPartition,
  GroupOffset,
  Guard,
  Problem,
  Sink,
  SinkRecord
} from '../../../packages/services/connect/src/kit/index.ts'
import { type ContextOptions, testContext } from './context.ts'
import { databasePassword, type TestDatabase } from './databases.ts'

export type Given = Readonly<Record<string, string>>
export type Input = Partial<Omit<SinkRecord, 'origin'>>

export const upserts = { 'insert.mode': 'upsert', 'pk.mode': 'record_key', 'delete.enabled': 'true' }
export const automatic = { 'auto.create': 'true', 'auto.evolve': 'true' }

/** Takes JSON text, or an object whose numbers survive `JSON.stringify`. */
function jsonOf(json: string | object | null): Value {
  const parsed = parseJson(typeof json === 'string' ? json : JSON.stringify(json))
  if (!parsed.ok) throw new Error(parsed.error)
  return parsed.value
}

export const plain = (value: string | object | null, key: string | object | null = null): Input => ({
  key: jsonOf(key),
  value: jsonOf(value)
})

/** A change event without a schema. */
export const event = (op: string, id: number | string, after: object | null = null): Input =>
  plain(
    { before: null, after: after && { id, ...after }, source: { schema: 'public', table: 'from_source' }, op },
    { id }
  )

export const typed = (type: Schema['type'], name?: string, more: object = {}): Schema =>
  ({ type, optional: true, ...(name !== undefined && { name }), ...more }) as Schema

export const structOf = (fields: Readonly<Record<string, Schema>>, name?: string): Schema =>
  typed('struct', name, { fields: Object.entries(fields).map(([name, schema]) => ({ name, schema })) })

async function load(database: TestDatabase, given: Given, options: ContextOptions) {
  const plugin = databasePlugins.find(({ name }) => name === (given['connector.class'] ?? 'database-sink'))!
  const login = { 'connection.url': database.url, 'connection.password': databasePassword }
  const user = 'connection.username' in given ? {} : { 'connection.user': 'sink' }
  return { sink: (await plugin.load()) as Sink, context: testContext(plugin, { ...login, ...user, ...given }, options) }
}

export async function validateSink(database: TestDatabase, given: Given, guard?: Guard): Promise<Problem[]> {
  const { sink, context } = await load(database, given, {})
  return sink.validate({ ...context, guard: guard ?? context.guard })
}

/** Starts a task that owns partition 0 of `topic`. Records that are written to the task get consecutive offsets. */
export async function openTask(
  database: TestDatabase,
  topic: string,
  given: Given,
  options: ContextOptions &
    Pick<AssignedPartition, 'takeovers'> & {
      topicId?: string
      committed?: Omit<GroupOffset, 'topic' | 'partition'>
    } = {}
) {
  const { topicId = 'first', committed, takeovers = [], ...identity } = options
  let next = 0
  const history = { bounds: async () => ({ topicId, starts: [0], ends: [next] }), async *read() {} }
  const { sink, context } = await load(database, given, { id: topic.slice(0, 60), name: topic, history, ...identity })
  const writer = await sink.open(context)
  const [stored] = await writer
    .assign([{ topic, partition: 0, topicId, takeovers }], committed ? [{ topic, partition: 0, ...committed }] : [])
    .catch(async (error: unknown) => {
      await writer.close()
      throw error
    })
  next = stored?.offset ?? 0
  return {
    details: context.details,
    stopCount: () => context.tables.size,
    storedOffset: stored?.offset,
    async write(...inputs: readonly Input[]): Promise<void> {
      const empty = { topic, keySchema: null, key: null, valueSchema: null, value: null }
      const records = inputs.map((input, at) => ({
        ...empty,
        ...input,
        origin: { topic, partition: 0, offset: next + at }
      }))
      await writer.write({ records, ends: [{ topic, partition: 0, offset: next + inputs.length }] })
      next += inputs.length
    },
    idle: async () => void (await writer.write({ records: [], ends: [] })),
    close: () => writer.close()
  }
}

export type Task = Awaited<ReturnType<typeof openTask>>
