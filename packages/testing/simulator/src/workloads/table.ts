import { ZERO_TOPIC_ID } from '@gregor/base'
import { buildRecordBatch, ErrorCode } from '@gregor/protocol'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import type { ClientWorld, Workload } from '../types.ts'
import { ClientProcess } from './client/client-process.ts'

export const tableTopic = 'table'

const PAUSE_MS = 80
/** A key is deleted this many writes after it was added, and is never used again. */
const KEYS = 5

/** Adds, updates and deletes the keys of a compacted topic. The check of P19 compares what the replicas make of it. */
export class TableWorkload implements Workload {
  readonly name = 'table'
  readonly idle = true
  readonly #process: ClientProcess
  readonly #world: ClientWorld
  #acknowledged = 0

  constructor(world: ClientWorld) {
    this.#world = world
    this.#process = new ClientProcess(world, { name: 'table', topics: [tableTopic] })
  }

  start(): void {
    this.#process.live(async () => {
      for (;;) {
        if (await this.#write(this.#acknowledged)) this.#acknowledged++
        else await new Promise<void>((resolve) => this.#process.client.refresh(resolve))
        await this.#process.sleep(PAUSE_MS)
      }
    })
  }

  stop(): void {
    this.#process.die()
  }

  counts(): Readonly<Record<string, number>> {
    return { tableWrites: this.#acknowledged }
  }

  async check(): Promise<void> {}

  async #write(step: number): Promise<boolean> {
    const leader = this.#process.client.view.leadership(tableTopic, 0)?.leaderId ?? -1
    if (leader < 0) return false
    const timestamp = Math.floor(this.#world.clock.wallMs())
    const value = Buffer.from(String(step))
    const records = buildRecordBatch({
      records: [
        { key: Buffer.from(`key-${step}`), value, timestamp },
        { key: Buffer.from('latest'), value, timestamp },
        { key: Buffer.from(`key-${step - KEYS}`), value: null, timestamp }
      ]
    })
    const topicData = [{ name: tableTopic, topicId: ZERO_TOPIC_ID, partitionData: [{ index: 0, records }] }]
    const message = { acks: -1, timeoutMs: 500, topicData }
    const response = await this.#process.ask(leader, { api: ProduceApi, version: 12, message, timeoutMs: 700 })
    return response?.responses[0]?.partitionResponses[0]?.errorCode === ErrorCode.NONE
  }
}
