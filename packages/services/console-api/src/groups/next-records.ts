import { firstRecord, recordsAt } from '@gregor/admin/groups'
import { atLeaders, type FetchPosition, partitionText } from '@gregor/client'
import { type HttpRequest, permissions } from '@gregor/http'
import type { KafkaRecord } from '@gregor/protocol'
import { type Decoder, decoderFor } from '@gregor/rest/schemas'
import type { NextRecord } from './responses.ts'

const PARTITIONS_MAX = 50
const EXCERPT_BYTES = 80

type TopicRecord = KafkaRecord & { readonly topic: string }

/**
 * Reads the next record at each position, for at most PARTITIONS_MAX positions. Skips positions that the caller is not
 * authorized to read. The result is keyed by `partitionText`.
 */
export async function nextRecords(
  request: HttpRequest,
  positions: readonly FetchPosition[]
): Promise<ReadonlyMap<string, NextRecord | 'end'>> {
  const { session, caller } = request
  const decoder = decoderFor(request)
  const found = new Map<string, NextRecord | 'end'>()
  const readable = positions.filter(({ topic }) => caller.may(permissions.topic.read, topic))
  await atLeaders(session.cluster, readable.slice(0, PARTITIONS_MAX), async (leader, led) => {
    for (const position of led) {
      const records = await recordsAt(leader, position)
      const record = typeof records === 'object' ? firstRecord(records) : records
      if (record === undefined) continue
      found.set(
        partitionText(position),
        record === 'end' ? record : await shown(decoder, { ...record, topic: position.topic })
      )
    }
  })
  return found
}

async function shown(decoder: Decoder, record: TopicRecord): Promise<NextRecord> {
  async function side(name: 'key' | 'value'): Promise<string | null> {
    // The stored bytes are shown if the registry is unavailable.
    const [decoded] = await decoder.decodeExactly([record], name).catch(() => [])
    return excerpt(decoded ? Buffer.from(decoded.text) : record[name])
  }
  return { timestampMs: record.timestamp, key: await side('key'), value: await side('value') }
}

export function excerpt(bytes: Buffer | null): string | null {
  if (bytes === null) return null
  const isCut = bytes.length > EXCERPT_BYTES
  // Decode in streaming mode, so that a truncated character at the end is omitted.
  const text = new TextDecoder().decode(bytes.subarray(0, EXCERPT_BYTES), { stream: isCut })
  if (text.includes('\0') || text.includes('\uFFFD')) return `(${bytes.length} bytes)`
  return isCut ? `${text}…` : text
}
