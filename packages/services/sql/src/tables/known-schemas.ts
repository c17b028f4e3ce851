import { EnvelopeReader, mayBeEnvelope, perSchema, RecordError, type Schema, tagName } from '@gregor/data'
import type { ChildContext } from '@gregor/runtime/child'
import type { SchemaSource } from '@gregor/schemas'
import { ask } from './calls.ts'
import { isPayloadRow, withSchemaMember } from './column-schema.ts'
import { codecCacheOf, decode, writerOf } from './decode/schema-decoder.ts'
import type { TopicSnapshot } from './describe.ts'
import { messagesOf } from './messages.ts'
import { sampleValues } from './sample.ts'
import { changesIn } from './schema-changes.ts'
import type { KnownSchemas } from './table.ts'

const SAMPLE_RECORDS = 1000

/** Returns undefined if the columns have nothing to do with a schema. */
export async function knownSchemasOf(
  context: ChildContext,
  snapshot: TopicSnapshot,
  select: string
): Promise<KnownSchemas | undefined> {
  const { table, ranges } = snapshot
  if (table.inferred !== undefined) return undefined
  const { value, versions, declared } = await ask(context, 'sql.schemas', { topic: table.topic })
  if (declared !== undefined) return undefined
  const written = value === null ? await sampledWriters(context, snapshot) : await newestWriters(value)
  const missingIn = perSchema((writer) =>
    changesIn(writer, table).flatMap(({ path, writtenType }) => (writtenType === undefined ? JSON.stringify(path) : []))
  )
  // A field is expected from now on if the records have gained it, and have never lost it.
  const lacking = new Set<string>()
  const last = new Map<number, readonly string[]>()
  for (const { partition, writer } of written) {
    for (const path of missingIn(writer)) if (last.get(partition)?.includes(path) === false) lacking.add(path)
    last.set(partition, missingIn(writer))
  }
  const [first = [], ...others] = last.values()
  for (const path of first) if (others.every((missing) => missing.includes(path))) lacking.add(path)
  return {
    select,
    ends: ranges.map(({ end }) => end),
    tags: [...new Set([...versions, ...written.flatMap(({ tag }) => tag ?? [])])],
    names: [...new Set(written.flatMap(({ writer }) => writer.name ?? []))],
    lacking: Array.from(lacking, (path) => JSON.parse(path) as string[])
  }
}

interface Written {
  /** The writers of one partition are in the order of their records. */
  readonly partition: number
  readonly writer: Schema
  readonly tag?: number | string | undefined
}

async function newestWriters(source: SchemaSource): Promise<Written[]> {
  const codec = (await import('@gregor/schemas/engine')).compileCodec(source)
  if (!codec.ok) return []
  const only = codec.value.schemaOf()
  const writers = source.type === 'PROTOBUF' ? messagesOf(codec.value) : only.ok ? [only.value] : []
  // No message is a later version of another.
  return writers.map((writer, partition) => ({ partition, writer }))
}

async function sampledWriters(context: ChildContext, { table, ranges }: TopicSnapshot): Promise<Written[]> {
  const codecs = codecCacheOf(context)
  const envelopes = new EnvelopeReader({ onMismatch() {} })
  const written: Written[] = []
  for (const { partition, value, schemaHeader } of await sampleValues(context, ranges, SAMPLE_RECORDS)) {
    const opened = await codecs.loadAndOpen(value, schemaHeader, `${table.topic}-value`)
    const decoded = opened && decode(opened, undefined)
    const carried = opened === undefined ? carriedSchemaOf(envelopes, value) : undefined
    const writer = decoded?.ok
      ? writerOf(opened!, decoded.value)
      : carried && (isPayloadRow(table) ? carried : withSchemaMember(carried))
    if (writer !== undefined) written.push({ partition, writer, tag: opened && tagName(opened.tag) })
  }
  return written
}

function carriedSchemaOf(envelopes: EnvelopeReader, value: Buffer): Schema | undefined {
  try {
    return (mayBeEnvelope(value) && envelopes.read(value)?.schema) || undefined
  } catch (error) {
    if (!(error instanceof RecordError)) throw error
    return undefined
  }
}
