import { ok } from '@gregor/base'
import { FetchedRecords } from '@gregor/client'
import { batchesOf, buildRecordBatch } from '@gregor/protocol'
import type { SchemaSource } from '@gregor/schemas'
import { inserting } from '../../src/continuous/plan/lookups.ts'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import type { InputPartition, Portion } from '../../src/continuous/run/input-partition.ts'
import { recordsSelect } from '../../src/continuous/run/output-rows.ts'
import { decodedRows, keyText, valueText } from '../../src/continuous/run/state-format.ts'
import { Stepper } from '../../src/continuous/run/stepper.ts'
import { emptyState } from '../../src/continuous/run/tables.ts'
import type { DuckDatabase } from '../../src/io/duckdb.ts'
import type { TableDefinition } from '../../src/tables/table.ts'

export interface Written {
  readonly key?: string | Buffer | null
  readonly value: string | Buffer | null
  readonly partition?: number
  readonly timestamp?: number
  readonly headers?: { key: string; value: Buffer }[]
}

export type Stored = Written & { readonly offset: number }

export function withOffsets(records: readonly Written[]): Stored[] {
  const ends: number[] = []
  return records.map((record) => {
    const { partition = 0 } = record
    return { ...record, offset: (ends[partition] = (ends[partition] ?? -1) + 1) }
  })
}

const bytesOf = (data: string | Buffer | null = null) => (data === null ? null : Buffer.from(data))

export function sliceOf({ key, value, partition = 0, timestamp = 1000, headers = [], offset }: Stored) {
  const bytes = buildRecordBatch({ records: [{ key: bytesOf(key), value: bytesOf(value), headers, timestamp }] })
  bytes.writeBigInt64BE(BigInt(offset))
  return { place: { topic: 't', partition }, records: new FetchedRecords(bytes, [...batchesOf(bytes)], offset) }
}

/** `schemas` are in the order of their ids, which start at 1. */
export const contextOf = (schemas: readonly SchemaSource[] = []) => ({
  clock: { wallMs: () => 0, monotonicMs: () => 0 },
  call: async (_method: string, input: unknown) => ok(ok(schemas[(input as { tag: { id: number } }).tag.id - 1]))
})

/** Runs a view of one topic over encoded records, and saves and restores its state after each step. */
export async function viewOf(
  db: DuckDatabase,
  table: TableDefinition,
  select: string,
  schemas?: readonly SchemaSource[]
) {
  // A query that has stopped leaves its transaction open.
  await db.run('ROLLBACK').catch(() => {})
  const plan = await planQuery(db, { kind: 'view', select }, new Map([[table.topic, table]]))
  const stepper = new Stepper(contextOf(schemas), db, {
    plan,
    select: recordsSelect(plan, 'view'),
    rowBytesMax: Infinity
  })
  await stepper.createTables()
  const held = new Map<string, string>()
  const rejected: string[] = []
  async function step(records: readonly Stored[]): Promise<void> {
    const portions = [...new Set(records.map(({ partition = 0 }) => partition))].map((partition) => ({
      partition: { input: plan.inputs[0], place: { topic: table.topic, partition } } as InputPartition,
      slices: records.filter((record) => (record.partition ?? 0) === partition).map(sliceOf)
    }))
    const { rejections } = await stepper.run(portions as unknown as Portion[], -Infinity, () => -Infinity)
    rejected.push(...rejections.map(({ offset, cause, message }) => `${offset} ${cause}: ${message}`))
    for (const [key, value] of await db.rows<[string, string | null]>(recordsSelect(plan, 'view')))
      if (value === null) held.delete(key)
      else held.set(key, value)
    for (const state of plan.state) {
      const saved = `(SELECT ${keyText(state, 's')} AS _key, ${valueText(state, 's')} AS _value FROM ${state.name} s)`
      await db.run(`CREATE OR REPLACE TEMP TABLE restored AS ${decodedRows(state, saved)};
        ${emptyState(state)}; ${inserting(state, 'restored')}`)
    }
  }
  /** Leaves out `_key`, which a view adds to its columns. */
  const rows = () =>
    [...held.keys()].sort().map((key) => ({ ...(JSON.parse(held.get(key)!) as object), _key: undefined }))
  return { step, rows, rejected }
}
