import { asError } from '@gregor/base'
import type { AssignedPartition, GroupOffset, KafkaOffset } from '../../kit/index.ts'
import type { Database, TableName } from './database.ts'

export const offsetsTable: TableName = { schema: undefined, table: 'gregor_connect_offsets' }

const DEFINITION = `(
  connector varchar(255) NOT NULL,
  topic_id varchar(64) NOT NULL,
  partition_id integer NOT NULL,
  topic varchar(255) NOT NULL,
  epoch bigint NOT NULL,
  next_offset bigint,
  connector_id varchar(128),
  PRIMARY KEY (connector, topic_id, partition_id))`

/** Returns whether the user can read and write the offsets table, or can create the table if it does not exist. */
export async function canStoreOffsets(database: Database): Promise<boolean> {
  const table = await database.describe(offsetsTable)
  if (table === undefined) return database.canCreate(offsetsTable)
  for (const permission of ['SELECT', 'INSERT', 'UPDATE'] as const) {
    if (!(await database.isAllowed(table, permission))) return false
  }
  return true
}

interface Claim {
  readonly topicId: string
  readonly epoch: string
}

/**
 * Stores the next offset of each partition in the target database. A task increments the epoch of its partitions when
 * it starts, and can commit only while that epoch is unchanged. A recreated topic has a new id, so it gets new rows.
 */
export class StoredOffsets {
  readonly #database: Database
  readonly #connector: { readonly id: string; readonly name: string }
  readonly #claims = new Map<string, Claim>()

  private constructor(database: Database, connector: { readonly id: string; readonly name: string }) {
    this.#database = database
    this.#connector = connector
  }

  /** Returns undefined if the user lacks a required permission on the offsets table. */
  static async open(database: Database, id: string, name: string): Promise<StoredOffsets | undefined> {
    if (!(await canStoreOffsets(database))) return undefined
    if ((await database.describe(offsetsTable)) === undefined) {
      try {
        await database.query(`CREATE TABLE ${offsetsTable.table} ${DEFINITION}${database.tableOptions}`)
      } catch (error) {
        // Another task may have created it at the same time.
        if ((await database.describe(offsetsTable)) === undefined) throw asError(error)
      }
      if (!(await canStoreOffsets(database))) return undefined
    }
    return new StoredOffsets(database, { id, name })
  }

  /** Fences earlier owners of these partitions, and returns the stored offsets that take precedence over the group's. */
  async claim(partitions: readonly AssignedPartition[], committed: readonly GroupOffset[]): Promise<KafkaOffset[]> {
    if (partitions.length === 0) return []
    const database = this.#database
    const { id, name } = this.#connector
    const text = (value: string): string => database.literal(value)
    const values = partitions.map(
      ({ topic, topicId, partition }) => `(${text(name)}, ${text(topicId)}, ${partition}, ${text(topic)}, 1)`
    )
    await database.query('BEGIN')
    await database.query(
      `INSERT INTO ${offsetsTable.table} (connector, topic_id, partition_id, topic, epoch)
       VALUES ${values.join(', ')} ${database.onConflict('connector, topic_id, partition_id')} epoch = ${offsetsTable.table}.epoch + 1`
    )
    const { rows } = await database.query(
      `SELECT topic_id, partition_id, epoch, next_offset, connector_id FROM ${offsetsTable.table} WHERE connector = ${text(name)}`
    )
    await database.commit()
    const stored = new Map(rows.map((row) => [`${row[0]} ${row[1]}`, row]))
    const inGroup = new Map(committed.map((one) => [`${one.topic} ${one.partition}`, one]))
    return partitions.flatMap(({ topic, topicId, partition }) => {
      const [, , epoch, offset, storedId] = stored.get(`${topicId} ${partition}`)!
      this.#claims.set(`${topic} ${partition}`, { topicId, epoch: epoch! })
      const ofGroup = inGroup.get(`${topic} ${partition}`)
      // If the group has no offset, the offset has either expired or been reset. A reset also changes the connector's
      // id.
      const isCurrent = ofGroup === undefined ? storedId === id : ofGroup.isExternal !== true
      return offset === null || !isCurrent ? [] : [{ topic, partition, offset: Number(offset) }]
    })
  }

  /**
   * Must be the first statement of a transaction. Its row locks block a new task's `claim` until the transaction ends.
   */
  async advance(ends: readonly KafkaOffset[]): Promise<void> {
    if (ends.length === 0) return
    const database = this.#database
    const conditions = ends.map(({ topic, partition }) => {
      const { topicId, epoch } = this.#claims.get(`${topic} ${partition}`)!
      return `(topic_id = ${database.literal(topicId)} AND partition_id = ${partition} AND epoch = ${BigInt(epoch)})`
    })
    const { id, name } = this.#connector
    const cases = ends.map(({ offset }, index) => `WHEN ${conditions[index]} THEN ${offset}`)
    const { count } = await database.query(
      `UPDATE ${offsetsTable.table} SET next_offset = CASE ${cases.join(' ')} END, connector_id = ${database.literal(id)}
       WHERE connector = ${database.literal(name)} AND (${conditions.join(' OR ')})`
    )
    if (count !== ends.length) {
      throw new Error(`Another task has taken over a partition, or its row in ${offsetsTable.table} was deleted.`)
    }
  }
}
