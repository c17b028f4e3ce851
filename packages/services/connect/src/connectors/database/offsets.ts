import {
  type AssignedPartition,
  DataLossError,
  type GroupOffset,
  type KafkaOffset,
  TableError
} from '../../kit/index.ts'
import type { Cell, Database, TableName } from './database.ts'
import { canUseOwnTable, openOwnTable } from './own-tables.ts'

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

const PERMISSIONS = ['SELECT', 'INSERT', 'UPDATE'] as const
const TAKEN_OVER = `Another task has taken over a partition, or its row in ${offsetsTable.table} has changed, as in a restored database. The connector resumes at the offsets in that table.`

/** Without stored offsets, records are written again after a failure. Only a write by key can be repeated safely. */
export const wouldBeDoubled = (rows: string): string =>
  `${rows} would be written twice after a failure, because the user cannot create or use the table ${offsetsTable.table}. Grant SELECT, INSERT and UPDATE on it, or CREATE on the schema if it does not exist.`

/** Returns whether the user can read and write the offsets table, or can create the table if it does not exist. */
export const canStoreOffsets = (database: Database): Promise<boolean> =>
  canUseOwnTable(database, offsetsTable, PERMISSIONS)

/** The upper bits of an epoch have the second in which the cluster that claimed the row took over the topic, or 0. */
const CLAIM_BITS = 31n
const sideAt = (atMs = 0): bigint => BigInt(Math.floor(atMs / 1000))

interface Claim {
  readonly topicId: string
  readonly partition: number
  readonly epoch: string
  /** What the row has, as far as this task knows. */
  offset: string | null
}

/**
 * Stores the next offset of each partition in the target database. A task increments the epoch of its partitions when
 * it starts, and can commit only while that epoch and its last offset are unchanged. A recreated topic has a new id, so it
 * gets new rows.
 */
export class StoredOffsets {
  readonly #database: Database
  readonly #connector: { readonly id: string; readonly name: string }
  readonly #claims: Map<string, Claim>

  private constructor(
    database: Database,
    connector: { readonly id: string; readonly name: string },
    claims = new Map<string, Claim>()
  ) {
    this.#claims = claims
    this.#database = database
    this.#connector = connector
  }

  /** Returns undefined if the user lacks a required permission on the offsets table. */
  static async open(database: Database, id: string, name: string): Promise<StoredOffsets | undefined> {
    const isUsable = await openOwnTable(database, offsetsTable, DEFINITION, PERMISSIONS)
    return isUsable ? new StoredOffsets(database, { id, name }) : undefined
  }

  /** Returns the same task's offsets on another connection. */
  on(database: Database): StoredOffsets {
    return new StoredOffsets(database, this.#connector, this.#claims)
  }

  /** Returns the next offset of each partition of a topic, whichever task has it. */
  async positionsOf({ topicId }: Pick<AssignedPartition, 'topicId'>): Promise<number[]> {
    const text = (value: string): string => this.#database.literal(value)
    const { id, name } = this.#connector
    // An offset from before a reset belongs to another id.
    const { rows } = await this.#database.query(
      `SELECT partition_id, next_offset FROM ${offsetsTable.table}
       WHERE connector = ${text(name)} AND topic_id = ${text(topicId)} AND connector_id = ${text(id)}`
    )
    const offsets = new Map(rows.map(([partition, offset]) => [Number(partition), Number(offset)]))
    return Array.from({ length: Math.max(-1, ...offsets.keys()) + 1 }, (_, partition) => offsets.get(partition) ?? 0)
  }

  /** Returns how far any connector has written each partition of a topic to this database. */
  async furthestOf(topicId: string): Promise<Map<number, number>> {
    const { rows } = await this.#database.query(
      `SELECT partition_id, max(next_offset) FROM ${offsetsTable.table}
       WHERE topic_id = ${this.#database.literal(topicId)} GROUP BY partition_id`
    )
    return new Map(rows.map(([partition, offset]) => [Number(partition), Number(offset)]))
  }

  /** Sets the offsets of all partitions of a topic. A task that has claimed one of them notices that, and restarts. */
  async rewind(topic: string, topicId: string, offsets: readonly number[]): Promise<void> {
    const database = this.#database
    const [name, id, ...texts] = [this.#connector.name, this.#connector.id, topicId, topic].map((text) =>
      database.literal(text)
    )
    for (const [partition, offset] of offsets.entries())
      await database.query(
        `INSERT INTO ${offsetsTable.table} (connector, topic_id, topic, partition_id, epoch, next_offset, connector_id)
         VALUES (${name}, ${texts.join(', ')}, ${partition}, 0, ${offset}, ${id})
         ${database.onConflict('connector, topic_id, partition_id')} next_offset = ${offset}, connector_id = ${id}`
      )
  }

  /** Fails if the connector has written records of an earlier topic with this name. */
  async refuseRecreated(topic: string, topicId: string): Promise<void> {
    const text = (value: string): string => this.#database.literal(value)
    const earlier = `${offsetsTable.table} WHERE connector = ${text(this.#connector.name)} AND topic = ${text(topic)} AND topic_id <> ${text(topicId)}`
    if ((await this.#database.query(`SELECT 1 FROM ${earlier} AND next_offset > 0`)).rows.length === 0) return
    throw new TableError(
      `Topic ${topic} was created again, so its offsets repeat, and its records would overwrite the rows of the earlier topic. Move those rows away, and then run: DELETE FROM ${earlier}`
    )
  }

  /** Fails if this task has lost the partition. Otherwise, it keeps it until the transaction ends. */
  async fence(place: AssignedPartition): Promise<number[]> {
    const database = this.#database
    const { rows } = await database.query(
      `SELECT epoch FROM ${offsetsTable.table} WHERE connector = ${database.literal(this.#connector.name)}
       AND topic_id = ${database.literal(place.topicId)} AND partition_id = ${place.partition} FOR UPDATE`
    )
    if (rows[0]?.[0] !== this.#claims.get(`${place.topic} ${place.partition}`)!.epoch) throw new Error(TAKEN_OVER)
    return this.positionsOf(place)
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
    const stored = new Map(rows.map((row) => [`${row[0]} ${row[1]}`, row]))
    const inGroup = new Map(committed.map((one) => [`${one.topic} ${one.partition}`, one]))
    for (const place of partitions) {
      const key = `${place.topicId} ${place.partition}`
      stored.set(key, await this.#takeOver(place, stored.get(key)!, inGroup.get(`${place.topic} ${place.partition}`)))
    }
    await database.commit()
    return partitions.flatMap(({ topic, topicId, partition }) => {
      const [, , epoch, offset, storedId] = stored.get(`${topicId} ${partition}`)!
      this.#claims.set(`${topic} ${partition}`, { topicId, partition, epoch: epoch!, offset: offset ?? null })
      const ofGroup = inGroup.get(`${topic} ${partition}`)
      // If the group has no offset, the offset has either expired or been reset. A reset also changes the connector's
      // id.
      const isCurrent = ofGroup === undefined ? storedId === id : ofGroup.isExternal !== true
      return offset === null || !isCurrent ? [] : [{ topic, partition, offset: Number(offset) }]
    })
  }

  /**
   * After a failover, the old cluster may have written records that this one lacks, and new records have their offsets.
   * So the first claim after a change of sides moves the row back, and the old cluster cannot claim it again.
   */
  async #takeOver(place: AssignedPartition, row: Cell[], ofGroup: GroupOffset | undefined): Promise<Cell[]> {
    const database = this.#database
    const { topic, topicId, partition, takeovers = [] } = place
    const [side, claimedBy] = [sideAt(takeovers.at(-1)?.atMs), BigInt(row[2]!) >> CLAIM_BITS]
    if (claimedBy === side) return row
    const ofTopic = `connector = ${database.literal(this.#connector.name)} AND topic_id = ${database.literal(topicId)}`
    if (claimedBy > side) {
      await database.query('ROLLBACK')
      throw new DataLossError(
        `Another cluster has taken over topic ${topic}, and writes it to this database. Run \`gregor link reverse\` against this cluster. If the other cluster is gone for good, run: UPDATE ${offsetsTable.table} SET epoch = 0, next_offset = NULL WHERE ${ofTopic}`
      )
    }
    const limit = Math.min(...takeovers.filter(({ atMs }) => sideAt(atMs) > claimedBy).map(({ offset }) => offset))
    // A sink that read the mirror, and has run through the change of sides, has counted this cluster's records.
    const isAhead = row[3] != null && Number(row[3]) > limit && (ofGroup?.offset ?? 0) <= limit
    const [epoch, offset] = [String(side << CLAIM_BITS), isAhead ? String(limit) : row[3]!]
    await database.query(
      `UPDATE ${offsetsTable.table} SET epoch = ${epoch}${isAhead ? `, next_offset = ${limit}` : ''}
       WHERE ${ofTopic} AND partition_id = ${partition}`
    )
    return row.with(2, epoch).with(3, offset)
  }

  /**
   * Must be the first write of a transaction. Its row locks block a new task's `claim` until the transaction ends.
   */
  async advance(ends: readonly KafkaOffset[]): Promise<void> {
    if (ends.length === 0) return
    const database = this.#database
    const conditions = ends.map(({ topic, partition }) => {
      const { topicId, epoch, offset } = this.#claims.get(`${topic} ${partition}`)!
      const last = offset === null ? 'IS NULL' : `= ${BigInt(offset)}`
      return `(topic_id = ${database.literal(topicId)} AND partition_id = ${partition} AND epoch = ${BigInt(epoch)} AND next_offset ${last})`
    })
    const { id, name } = this.#connector
    const cases = ends.map(({ offset }, index) => `WHEN ${conditions[index]} THEN ${offset}`)
    const { count } = await database.query(
      `UPDATE ${offsetsTable.table} SET next_offset = CASE ${cases.join(' ')} END, connector_id = ${database.literal(id)}
       WHERE connector = ${database.literal(name)} AND (${conditions.join(' OR ')})`
    )
    if (count !== ends.length) throw new Error(TAKEN_OVER)
  }

  /** Call this when the transaction of `advance` has been committed. */
  confirm(ends: readonly KafkaOffset[]): void {
    for (const { topic, partition, offset } of ends) this.#claims.get(`${topic} ${partition}`)!.offset = String(offset)
  }

  /** Fails if the offset of any partition of this task has changed. A quiet topic has no write that would notice. */
  async check(): Promise<void> {
    const { rows } = await this.#database.query(
      `SELECT topic_id, partition_id, next_offset FROM ${offsetsTable.table} WHERE connector = ${this.#database.literal(this.#connector.name)}`
    )
    const stored = new Set(rows.map(String))
    for (const { topicId, partition, offset } of this.#claims.values())
      if (!stored.has(String([topicId, partition, offset]))) throw new Error(TAKEN_OVER)
  }
}
