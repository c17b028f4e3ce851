import type { ConsumerRecord } from '@gregor/client'
import { asBase64, asJsonLine, asText } from '../reading/json-text.ts'
import type { Decoder } from '../schemas/decoder.ts'
import type { ReadOptions } from './read-options.ts'

const containerStart = /^\s*[{[]/
const base64Start = /^\s*\{\s*"base64"\s*:/

/** Only objects and arrays are treated as JSON, so that the keys 42 and 42a are both returned as strings. */
function asJsonOrText(bytes: Buffer): string {
  return (containerStart.test(bytes.toString('latin1', 0, 16)) ? asJsonLine(bytes) : undefined) ?? asText(bytes)
}

/** JSON of the form `{"base64":…}` is returned as a string. Otherwise clients would mistake it for binary data. */
function asUnambiguous(bytes: Buffer): string {
  const shown = asJsonOrText(bytes)
  return base64Start.test(shown) && Object.keys(JSON.parse(shown) as object).length === 1 ? asText(bytes) : shown
}

const orNull = (show: (bytes: Buffer) => string) => (bytes: Buffer | null) => (bytes === null ? 'null' : show(bytes))
const formats = {
  auto: orNull(asUnambiguous),
  text: orNull(asText),
  base64: orNull(asBase64)
}

export async function recordsAsJson(
  decoder: Decoder,
  records: readonly ConsumerRecord[],
  format: ReadOptions['format']
): Promise<string[]> {
  const members = async (field: 'key' | 'value'): Promise<string[]> => {
    const exact = format === 'auto' ? await decoder.decodeExactly(records, field) : []
    return records.map((record, index) => {
      const noted = exact[index]
      if (noted !== undefined) return `"${field}":${noted.text},"${field}Schema":${JSON.stringify(noted.schema)}`
      return `"${field}":${formats[format](record[field])}`
    })
  }
  const keys = await members('key')
  const values = await members('value')
  const showHeader = format === 'base64' ? formats.base64 : formats.text
  return records.map(({ partition, offset, timestamp, headers }, index) => {
    const pairs = headers.map(({ key, value }) => `{"key":${JSON.stringify(key)},"value":${showHeader(value)}}`)
    return `{"partition":${partition},"offset":${offset},"timestamp":${timestamp},${keys[index]},${values[index]},"headers":[${pairs.join(',')}]}`
  })
}
