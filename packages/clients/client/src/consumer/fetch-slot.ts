import { Alarm } from '../alarm.ts'
import type { Cluster } from '../cluster.ts'
import type { Connection } from '../connection.ts'
import type { ClientContext } from '../context.ts'
import { KafkaError } from '../errors.ts'
import type { Cursor } from './cursor.ts'

/** A dedicated connection to one leader. On a shared connection, heartbeats and commits would queue behind fetches. */
export class FetchSlot {
  /** The partitions of the fetch in progress. Empty if the slot is idle. */
  cursors: readonly Cursor[] = []
  isClosed = false
  /** Ends the gap between two fetches. */
  readonly alarm: Alarm
  readonly #cluster: Cluster
  readonly #leader: number
  #connection: Connection | undefined

  constructor({ cluster, pause }: ClientContext, leader: number) {
    this.alarm = new Alarm(pause)
    this.#cluster = cluster
    this.#leader = leader
  }

  async connection(): Promise<Connection> {
    if (this.#connection?.open !== true) this.#connection = await this.#cluster.separate(this.#leader)
    if (!this.isClosed) return this.#connection
    this.#connection.close()
    throw new KafkaError('the fetch was cancelled')
  }

  close(): void {
    this.isClosed = true
    this.alarm.ring()
    this.#connection?.close()
  }
}
