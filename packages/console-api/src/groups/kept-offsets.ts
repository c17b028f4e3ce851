import { asError } from '@gregor/base'
import { HttpError, type HttpRequest, rights } from '@gregor/http'
import type { KafkaRecord } from '@gregor/protocol'
import { Fields } from '../fields.ts'
import type { KeptOffsetsRow } from './answers.ts'
import { type Move, movesIn } from './moves.ts'
import { appendUndo, readUndo } from './undo-topic.ts'

export interface OffsetsChange {
  readonly group: string
  readonly act: KeptOffsetsRow['act']
  readonly moves: readonly Move[]
}

const listedMax = 1000

/** Comes before the change, so that there is none without a way back. */
export async function keepOffsets({ node, caller }: HttpRequest, { group, act, moves }: OffsetsChange): Promise<void> {
  try {
    await appendUndo(node, group, JSON.stringify({ act, principal: caller.principal, moves }))
  } catch (cause) {
    const next = 'Try again, or use `gregor groups`, which keeps none.'
    throw new HttpError(
      503,
      `Nothing was changed, because the old offsets cannot be kept: ${asError(cause).message}. ${next}`,
      { cause }
    )
  }
}

/** What can be put back, of one group or of all that the caller may describe. Newest first. */
export async function listKeptOffsets({ node, caller }: HttpRequest, only: string | null): Promise<KeptOffsetsRow[]> {
  const rows: KeptOffsetsRow[] = []
  await readUndo(node, (record) => {
    const group = record.key?.toString() ?? ''
    const kept = group === (only ?? group) && caller.may(rights.group.describe, group) ? keptIn(record) : undefined
    if (kept === undefined) return
    const { act, principal, moves } = kept
    const denied = caller.lacks(rights.group.read, group)
    rows.unshift({
      id: String(record.offset),
      group,
      act,
      principal,
      atMs: record.timestamp,
      partitions: moves.length,
      denied
    })
    if (rows.length > listedMax) rows.pop()
  })
  return rows
}

/** The moves of a kept change, in the partitions that still exist and that the caller may see. */
export async function keptMoves({ node, caller }: HttpRequest, group: string, id: number): Promise<Move[]> {
  let moves: readonly Move[] | undefined
  await readUndo(node, (record) => {
    if (record.offset === id && record.key?.toString() === group) moves = keptIn(record)?.moves
  })
  if (moves === undefined)
    throw new HttpError(404, `These offsets of group ${group} are gone. They are kept for a day.`)
  return moves.filter(
    ({ topic, partition }) =>
      partition < (node.metadata.image.topicByName(topic)?.partitions.length ?? 0) &&
      caller.may(rights.topic.describe, topic)
  )
}

/** Undefined for what somebody else wrote to the topic. */
function keptIn({ value }: KafkaRecord) {
  try {
    const fields = new Fields(JSON.parse(value?.toString() ?? ''), 'The record')
    return { act: fields.oneOf('act', ['move', 'delete']), principal: fields.text('principal'), moves: movesIn(fields) }
  } catch {
    return undefined
  }
}
