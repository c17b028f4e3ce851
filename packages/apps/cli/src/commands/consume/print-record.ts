import { headersJson, jsonOf } from '@gregor/admin/queues'
import { printable, time } from '@gregor/base/format'
import type { TopicPartition } from '@gregor/client'
import type { KafkaRecord } from '@gregor/protocol'
import type { PrintBuffer } from '../../format/print-buffer.ts'

export interface PrintOptions {
  readonly json?: boolean
  readonly keys?: boolean
  readonly headers?: boolean
  readonly format?: string
  readonly terminal: boolean
}

interface PrintedRecord extends KafkaRecord {
  /** The schemas of the fields that were decoded. A decoded field contains JSON instead of its original bytes. */
  readonly schemas?: { readonly key: object | undefined; readonly value: object | undefined }
}

type Part = (place: TopicPartition, record: PrintedRecord) => Buffer

type PrintRecord = (place: TopicPartition, record: PrintedRecord, output: PrintBuffer) => void

export function recordPrinter(options: PrintOptions): PrintRecord {
  const parts = partsOf(options)
  return (place, record, output) => {
    for (const part of parts) output.add(part(place, record))
  }
}

function partsOf({ json, keys, headers, format, terminal }: PrintOptions): readonly Part[] {
  if (json === true) return [(place, record) => Buffer.from(`${jsonLine(place, record)}\n`)]
  const show = terminal ? shownInTerminal : shown
  const lineBreak = constant('\n')
  if (format !== undefined) return [...templateParts(format, show), lineBreak]
  const tab = constant('\t')
  return [
    ...(headers === true ? [headersPart(show), tab] : []),
    ...(keys === true ? [(_: TopicPartition, { key }: KafkaRecord) => show(key), tab] : []),
    (_, { value }) => show(value),
    lineBreak
  ]
}

function jsonLine({ topic, partition }: TopicPartition, record: PrintedRecord): string {
  const { schemas } = record
  const json = { topic, partition, ...recordJson(record) }
  if (schemas === undefined) return JSON.stringify(json)
  // Decoded JSON is inserted as text, because JSON.parse would round large numbers.
  const members = Object.entries(json).map(([name, value]) => {
    const schema = name === 'key' || name === 'value' ? schemas[name] : undefined
    if (schema === undefined) return `"${name}":${JSON.stringify(value)}`
    return `"${name}":${String(name === 'key' ? record.key : record.value)},"${name}Schema":${JSON.stringify(schema)}`
  })
  return `{${members.join(',')}}`
}

function constant(text: string): Part {
  const bytes = Buffer.from(text)
  return () => bytes
}

/** The `--json` form of a record. Data that is not valid UTF-8 becomes `{"base64": …}`. */
export function recordJson({ offset, timestamp, key, value, headers }: KafkaRecord) {
  return { offset, timestamp, key: jsonOf(key), value: jsonOf(value), headers: headersJson(headers) }
}

/** A record's fields are views into the source buffer, so they keep that whole buffer in memory. */
export function copyRecord({ offset, timestamp, key, value, headers }: KafkaRecord): KafkaRecord {
  const copy = (bytes: Buffer | null): Buffer | null => bytes && Buffer.from(bytes)
  const own = headers.map((header) => ({ key: header.key, value: copy(header.value) }))
  return { offset, timestamp, key: copy(key), value: copy(value), headers: own }
}

type Show = (bytes: Buffer | null) => Buffer
const nothing = Buffer.from('null')
const shown: Show = (bytes) => bytes ?? nothing
const shownInTerminal: Show = (bytes) => (bytes === null ? nothing : Buffer.from(printable(bytes.toString('utf8'))))

const headersPart =
  (show: Show): Part =>
  (_, { headers }) =>
    Buffer.concat(
      headers.flatMap(({ key, value }, index) => [
        Buffer.from(index === 0 ? '' : ','),
        show(Buffer.from(key)),
        Buffer.from('='),
        show(value)
      ])
    )

function templateParts(template: string, show: Show): Part[] {
  const fields: Readonly<Record<string, Part>> = {
    '%p': ({ partition }) => Buffer.from(String(partition)),
    '%o': (_, { offset }) => Buffer.from(String(offset)),
    '%T': (_, { timestamp }) => Buffer.from(time(timestamp) ?? '-'),
    '%k': (_, { key }) => show(key),
    '%v': (_, { value }) => show(value),
    '%h': headersPart(show),
    '%t': ({ topic }) => Buffer.from(topic),
    '%%': constant('%'),
    '\\n': constant('\n'),
    '\\t': constant('\t'),
    '\\\\': constant('\\')
  }
  return template.split(/(%[poTkvht%]|\\[tn\\])/).map((text) => fields[text] ?? constant(text))
}
