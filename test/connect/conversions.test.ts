import { fileURLToPath } from 'node:url'
import { beforeAll, expect, test } from '@jest/globals'
import { parseJson, printJson, RecordError, sortKeys, type TypedValue } from '@gregor/data'
import { openTransforms } from '../../packages/services/connect/src/transforms/open.ts'
import { configWith, converterOf, type Given } from '../../packages/services/connect/test/support/conversion.ts'
import { connectClassPath, quickStart } from '../../scripts/tools/kafka-connect.mjs'
import { runOk } from '../support/run.ts'
import { type Case, cases } from './support/conversion-cases.ts'

type Result = { topic: string; key: string | null; value: string | null; headers: unknown[] } | { error: string } | null

const expected = new Map<Case, Result>()

beforeAll(async () => {
  const all = Object.values(cases).flat()
  const program = fileURLToPath(new URL('support/ConvertRecords.java', import.meta.url))
  const { stdout } = await runOk('java', [...quickStart, '-Duser.timezone=UTC', '-cp', connectClassPath(), program], {
    input: all.map((one) => JSON.stringify(one)).join('\n'),
    timeoutMs: 240_000
  })
  for (const [index, line] of stdout.trim().split('\n').entries()) expected.set(all[index]!, JSON.parse(line) as Result)
})

const prefixed = (prefix: string, config: Given = {}): Given =>
  Object.fromEntries(Object.entries(config).map(([name, value]) => [prefix + name, value]))
const textOf = (bytes: unknown): string | null => (bytes === null ? null : Buffer.from(bytes as Uint8Array).toString())

function convert({ topic, key, value, reader, writer, transform, predicate }: Case): Result {
  const [from, to] = [reader, writer].map(({ type, ...options }) => converterOf(type!, options))
  const [read, readValue] = [key, value].map(
    (text) => from!.decode(topic, text === null ? null : Buffer.from(text), []) as TypedValue
  )
  const chain = openTransforms(
    configWith({
      ...(transform && { transforms: 't', ...prefixed('transforms.t.', transform) }),
      ...(predicate && { predicates: 'p', 'transforms.t.predicate': 'p', ...prefixed('predicates.p.', predicate) })
    })
  )
  const record = chain({
    topic,
    partition: 3,
    timestamp: 1_700_000_000_000,
    origin: { topic, partition: 3, offset: 42 },
    headers: [{ key: 'trace', value: Buffer.from('1') }],
    keySchema: read!.schema,
    key: read!.value,
    valueSchema: readValue!.schema,
    value: readValue!.value
  })
  return (
    record && {
      topic: record.topic,
      key: textOf(to!.encode(topic, record.keySchema, record.key)),
      value: textOf(to!.encode(topic, record.valueSchema, record.value)),
      headers: record.headers.map((header) => [header.key, textOf(header.value)])
    }
  )
}

function outcomeOf(one: Case): Result {
  try {
    return convert(one)
  } catch (error) {
    if (error instanceof RecordError) return { error: error.message }
    throw error
  }
}

/** Error messages differ, and Java reorders the members of objects that have no schema. */
function comparable(result: Result, { reader }: Case): unknown {
  if (result === null || 'error' in result) return result && 'error'
  const sorted = (text: string | null): string | null => {
    const json = parseJson(text ?? '')
    return json.ok && (reader['schemas.enable'] === 'false' || text!.startsWith('{"schema":null'))
      ? printJson(sortKeys(json.value))
      : text
  }
  return { ...result, key: sorted(result.key), value: sorted(result.value) }
}

test.each(Object.entries(cases))("writes the same records as Kafka Connect's classes with %s", (_name, some) => {
  const results = some.map((one) => ({ one, ours: outcomeOf(one), theirs: expected.get(one) as Result }))
  const different = results.filter(
    ({ one, ours, theirs }) => JSON.stringify(comparable(ours, one)) !== JSON.stringify(comparable(theirs, one))
  )
  expect(different.slice(0, 2)).toEqual([])
  expect(results.filter(({ ours }) => ours !== null && 'topic' in ours).length).toBeGreaterThan(some.length / 4)
})
