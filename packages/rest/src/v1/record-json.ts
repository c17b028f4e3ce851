import { asBase64, asJsonLine, asText } from '../reading/json-text.ts'
import type { ReadRecord } from '../reading/record-reader.ts'
import type { Decoder } from '../schemas/decoder.ts'
import type { ReadOptions } from './read-options.ts'

const containerStart = /^\s*[{[]/

/** Only objects and arrays count as JSON: the key 42 is text, like the key 42a. */
function asJsonOrText(bytes: Buffer): string {
  return (containerStart.test(bytes.toString('latin1', 0, 16)) ? asJsonLine(bytes) : undefined) ?? asText(bytes)
}

const orNull = (show: (bytes: Buffer) => string) => (bytes: Buffer | null) => (bytes === null ? 'null' : show(bytes))
const formats = { auto: orNull(asJsonOrText), text: orNull(asText), base64: orNull(asBase64) }

/** One line of JSON for each record. */
export async function recordsAsJson(
  decoder: Decoder,
  records: readonly ReadRecord[],
  format: ReadOptions['format']
): Promise<string[]> {
  const shown = async (field: 'key' | 'value'): Promise<string[]> => {
    const decoded = format === 'auto' ? await decoder.decode(records, field) : []
    return records.map((record, index) =>
      decoded[index]?.ok === true ? decoded[index].value : formats[format](record[field])
    )
  }
  const keys = await shown('key')
  const values = await shown('value')
  const showHeader = format === 'base64' ? formats.base64 : formats.text
  return records.map(({ partition, offset, timestamp, headers }, index) => {
    const pairs = headers.map(({ key, value }) => `{"key":${JSON.stringify(key)},"value":${showHeader(value)}}`)
    return `{"partition":${partition},"offset":${offset},"timestamp":${timestamp},"key":${keys[index]},"value":${values[index]},"headers":[${pairs.join(',')}]}`
  })
}
