import { atLeaders } from '@gregor/cli/client/at-leaders'
import type { FetchPosition } from '@gregor/cli/client/fetch'
import { partitionText } from '@gregor/cli/client/partitions'
import { firstRecord, recordsAt } from '@gregor/cli/commands/groups/records-at'
import { type HttpRequest, rights } from '@gregor/http'
import type { NextRecord } from './answers.ts'

const partitionsMax = 50
const glimpseBytes = 80

/** The records at the first of some positions, by `partitionText`, as far as the caller may read them. */
export async function nextRecords(
  { session, caller }: HttpRequest,
  positions: readonly FetchPosition[]
): Promise<ReadonlyMap<string, NextRecord | 'end'>> {
  const found = new Map<string, NextRecord | 'end'>()
  const readable = positions.filter(({ topic }) => caller.may(rights.topic.read, topic))
  await atLeaders(session.cluster, readable.slice(0, partitionsMax), async (leader, led) => {
    for (const position of led) {
      const records = await recordsAt(leader, position)
      const record = typeof records === 'object' ? firstRecord(records) : records
      if (record === undefined) continue
      found.set(
        partitionText(position),
        record === 'end'
          ? record
          : { timestampMs: record.timestamp, key: glimpse(record.key), value: glimpse(record.value) }
      )
    }
  })
  return found
}

/** The beginning of a text, or the size of other bytes. */
export function glimpse(bytes: Buffer | null): string | null {
  if (bytes === null) return null
  const isCut = bytes.length > glimpseBytes
  // As a stream, so that a character that is cut in two is held back.
  const text = new TextDecoder().decode(bytes.subarray(0, glimpseBytes), { stream: isCut })
  if (text.includes('\0') || text.includes('\uFFFD')) return `(${bytes.length} bytes)`
  return isCut ? `${text}…` : text
}
