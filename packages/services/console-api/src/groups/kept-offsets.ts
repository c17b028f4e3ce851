import * as s from '@gregor/admin/schema'
import { asError } from '@gregor/base'
import { HttpError, type HttpRequest, permissions } from '@gregor/http'
import type { KafkaRecord } from '@gregor/protocol'
import { inputOf } from '../input.ts'
import type { KeptOffsetsRow } from './responses.ts'
import { type Move, movesFields, movesIn } from './moves.ts'
import { appendUndo, readUndo } from './undo-topic.ts'

export interface OffsetsChange {
  readonly group: string
  readonly act: KeptOffsetsRow['act']
  readonly moves: readonly Move[]
  readonly isShare: boolean
}

const LISTED_MAX = 1000
const keptRecord = s.object({ act: s.oneOf(['move', 'delete']), principal: s.name(), ...movesFields })

export async function keepOffsets({ node, caller }: HttpRequest, { group, ...change }: OffsetsChange): Promise<void> {
  try {
    await appendUndo(node, group, JSON.stringify({ ...change, principal: caller.principal }))
  } catch (cause) {
    const problem = `Nothing was changed, because the old offsets could not be saved: ${asError(cause).message}.`
    throw new HttpError(503, `${problem} Try again, or use \`gregor groups\`, which does not save the old offsets.`, {
      cause
    })
  }
}

/** Lists saved offsets, newest first. If `only` is null, includes every group that the caller may describe. */
export async function listKeptOffsets(request: HttpRequest, only: string | null): Promise<KeptOffsetsRow[]> {
  const { caller } = request
  const rows: KeptOffsetsRow[] = []
  await readUndo(request, (record) => {
    const group = record.key?.toString() ?? ''
    const kept = group === (only ?? group) && caller.may(permissions.group.describe, group) ? keptIn(record) : undefined
    if (kept === undefined) return
    const { act, principal, moves } = kept
    const denied = caller.lacks(permissions.group.read, group)
    const { offset, timestamp: atMs } = record
    rows.unshift({ id: String(offset), group, act, principal, atMs, partitions: moves.length, denied })
    if (rows.length > LISTED_MAX) rows.pop()
  })
  return rows
}

/** Returns a saved offset change. Omits partitions that no longer exist or that the caller is not allowed to see. */
export async function keptChange(
  request: HttpRequest,
  group: string,
  id: number
): Promise<Omit<OffsetsChange, 'group'>> {
  const { node, caller } = request
  let kept: ReturnType<typeof keptIn>
  await readUndo(request, (record) => {
    if (record.offset === id && record.key?.toString() === group) kept = keptIn(record)
  })
  if (kept === undefined)
    throw new HttpError(404, `These saved offsets of group ${group} have expired. Offsets are kept for only a day.`)
  const moves = kept.moves.filter(
    ({ topic, partition }) =>
      partition < (node.metadata.image.topicByName(topic)?.partitions.length ?? 0) &&
      caller.may(permissions.topic.describe, topic)
  )
  return { ...kept, moves }
}

/** Returns undefined if some other client wrote this record to the topic. */
function keptIn({ value }: KafkaRecord) {
  try {
    const { act, principal, ...change } = inputOf(keptRecord, JSON.parse(value?.toString() ?? ''))
    return { act, principal, moves: movesIn(change), isShare: change.isShare ?? false }
  } catch {
    return undefined
  }
}
