import type { DatumDraft, RecordDraft, RecordPlace } from '@gregor/console-api/responses'
import { commandLine, gregor } from '../../ui/command-line.ts'

export interface NewRecord extends Omit<RecordDraft, 'partition'> {
  readonly partition?: string | undefined
  readonly timestamp?: number | undefined
}

const produce = (topic: string): string => gregor('produce', topic, '--lines', 'json')

/** `gregor produce` does not support schemas. For a record with a schema, the command posts to `url` instead. */
export function writeCommand(topic: string, record: NewRecord, url: string): string {
  const { key, value, headers, partition, timestamp } = record
  if ([key, value].some(({ encoding, isNull }) => encoding === 'schema' && !isNull)) {
    return commandLine('curl', url, '-H', 'X-Gregor-Console: 1', '--json', JSON.stringify(record))
  }
  const line = {
    key: jsonOf(key),
    value: jsonOf(value),
    ...(headers.length > 0 && { headers: headers.map((header) => ({ key: header.key, value: jsonOf(header.value) })) }),
    ...(partition !== undefined && { partition: Number(partition) }),
    timestamp
  }
  return `${produce(topic)} <<< ${commandLine(JSON.stringify(line))}`
}

function jsonOf({ isNull, encoding, text }: DatumDraft): string | { base64: string } | null {
  if (isNull) return null
  if (encoding === 'base64') return { base64: text }
  if (encoding !== 'hex') return text
  const bytes = text.replaceAll(/\s/g, '').match(/[\da-f]{2}/gi) ?? []
  return { base64: btoa(bytes.map((byte) => String.fromCharCode(parseInt(byte, 16))).join('')) }
}

interface Resending {
  readonly topic: string
  readonly to: string
  readonly keepsPartition: boolean
  readonly records: readonly RecordPlace[]
}

export function resendCommand({ topic, to, keepsPartition, records }: Resending): string {
  const places = records
    .toSorted((a, b) => a.partition - b.partition || Number(BigInt(a.offset) - BigInt(b.offset)))
    .map(({ partition, offset }) => `${partition}:${offset}`)
  return [
    `for at in ${places.join(' ')}; do`,
    `  ${gregor('consume', topic)} \\`,
    `    -p \${at%:*} --from \${at#*:} -n 1 --json`,
    `done | jq -c 'del(.timestamp${keepsPartition ? '' : ', .partition'})' |`,
    `  ${produce(to)}`
  ].join('\n')
}
