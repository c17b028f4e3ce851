import { type ClientContext, FetchedRecords, partitionOfKey, retry } from '@gregor/client'
import { isTransactional, type KafkaRecord } from '@gregor/protocol'
import { replay } from '@gregor/runtime/replay'
import { CHUNK_ROWS_MAX } from '../../engine/chunk.ts'
import type { AppendableDatabase } from '../../engine/database.ts'
import { StringVector, Vector } from '../../tables/decode/vector.ts'

/** A table with the last record of each key in each partition. `home` is the partition to which the key belongs. */
export const HELD = '__held'

const CHUNK_BYTES_MAX = 4 << 20
const FOLD_BYTES_MIN = 32 << 20
const ROW_BYTES = 64

export interface PartitionPiece {
  readonly partition: number
  readonly records: Iterable<Pick<KafkaRecord, 'offset' | 'timestamp' | 'key' | 'value'>>
  /** A query writes only in transactions, so other records cannot be its own. */
  readonly isForeign?: boolean
  /** The records from this offset on are ignored. */
  readonly end?: number | undefined
}

/** Reads the committed records of all partitions that the topic has now. `ends` is indexed by partition. */
export async function* readView(
  context: ClientContext,
  topic: string,
  ends?: readonly number[]
): AsyncGenerator<PartitionPiece> {
  const count = ends?.length ?? (await retry(context, () => context.cluster.topic(topic))).partitions.length
  for (let partition = 0; partition < count; partition++) {
    const end = ends?.[partition]
    for await (const { records } of replay(context, { topic, partition }, end === undefined ? {} : { end }))
      for (const batch of records.batches)
        yield {
          partition,
          records: new FetchedRecords(records.bytes, [batch], records.fromOffset),
          isForeign: !isTransactional(batch.attributes),
          end
        }
  }
}

/** A tombstone in a wrong partition is kept, because it can hide the row from readers that compare timestamps. */
const FOLD = `CREATE OR REPLACE TEMP TABLE ${HELD} AS FROM ${HELD}
  SEMI JOIN (SELECT partition, max(position) AS position FROM ${HELD} GROUP BY partition, key) USING (partition, position)
  WHERE value IS NOT NULL OR partition <> home OR is_foreign = 1`

/** Fills `HELD`. Its size depends on the number of keys, and not on how much of the topic has been compacted. */
export async function loadHeld(
  database: AppendableDatabase,
  pieces: AsyncIterable<PartitionPiece> | Iterable<PartitionPiece>,
  partitions: number
): Promise<void> {
  await database.run(`CREATE OR REPLACE TEMP TABLE ${HELD}
    (partition INTEGER, home INTEGER, position BIGINT, time BIGINT, is_foreign INTEGER, key BLOB, value BLOB)`)
  const numbers = [4, 4, 8, 8, 4].map((width) => new Vector(width)) as [Vector, Vector, Vector, Vector, Vector]
  const [keys, values] = [new StringVector(), new StringVector()]
  let [rows, chunkBytes, unfoldedBytes, keptBytes] = [0, 0, 0, 0]
  const flush = async (): Promise<void> => {
    await database.append(HELD, [{ rows, columns: [...numbers, keys, values].map((vector) => vector.take(rows)) }])
    unfoldedBytes += chunkBytes
    rows = chunkBytes = 0
    if (unfoldedBytes < Math.max(FOLD_BYTES_MIN, keptBytes)) return
    await database.run(FOLD)
    const size = `SELECT sum(${ROW_BYTES} + octet_length(key) + coalesce(octet_length(value), 0))::DOUBLE FROM ${HELD}`
    keptBytes = (await database.rows<[number | null]>(size))[0]![0] ?? 0
    unfoldedBytes = 0
  }
  for await (const { partition, records, isForeign = false, end = Infinity } of pieces) {
    for (const { offset, timestamp, key, value } of records) {
      if (key === null || offset >= end) continue
      numbers[0].setInteger(rows, partition)
      numbers[1].setInteger(rows, partitions === 1 ? 0 : partitionOfKey(key, partitions))
      numbers[2].setInteger(rows, offset)
      numbers[3].setInteger(rows, timestamp)
      numbers[4].setInteger(rows, Number(isForeign))
      keys.setBytes(rows, key, 0, key.length)
      if (value !== null) values.setBytes(rows, value, 0, value.length)
      chunkBytes += ROW_BYTES + key.length + (value?.length ?? 0)
      if (++rows === CHUNK_ROWS_MAX || chunkBytes >= CHUNK_BYTES_MAX) await flush()
    }
  }
  if (rows > 0) await flush()
  await database.run(FOLD)
}
