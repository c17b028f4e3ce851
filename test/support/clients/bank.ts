import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { groupBy, type Random } from '@gregor/base'
import { expect } from '@jest/globals'
import type { Kafka } from 'kafkajs'
import { runOk } from '../run.ts'
import { repository } from '../sources.ts'
import { until } from '../until.ts'
import { kafkaClient, withAdmin } from './kafka.ts'

const ACCOUNTS = 4
const TELLERS = 3
/** A client gives up soon, because its cluster may be gone for good. */
const impatient = { retries: 4, initialRetryTime: 30, maxRetryTime: 200, restartOnFailure: async () => false }

/** One half of a transfer. */
export interface Entry {
  readonly transfer: number
  readonly account: number
  readonly amount: number
}

export async function gregorAt(bootstrap: string, command: string, ...rest: string[]): Promise<string> {
  const args = [...command.split(' '), '--bootstrap', bootstrap, ...rest]
  return (await runOk(join(repository, 'node_modules/.bin/gregor'), args, { timeoutMs: 180_000 })).stdout
}

/** Returns the values that a `read_committed` consumer gets. */
export async function committedValues<Value>(bootstrap: string, topic: string): Promise<Value[]> {
  const lines = (await gregorAt(bootstrap, `consume ${topic} --isolation read_committed`)).split('\n')
  return lines.filter(Boolean).map((line) => JSON.parse(line) as Value)
}

/**
 * Tellers move money between accounts in transactions, and a consumer group audits the entries. Each account is a
 * partition. kafkajs keeps its epoch from one transaction to the next, so the logs do not say which entries belong
 * together.
 */
export class Bank {
  /** The transfers whose commit a cluster has confirmed. */
  readonly confirmed = new Set<number>()
  readonly aborted = new Set<number>()
  readonly #topic: string
  readonly #random: Random
  readonly #queue: string | undefined
  /** How often the group has received each entry. */
  readonly #audits = new Map<string, number>()
  #transfers = 0
  #isOpen = false
  #clients: Promise<void>[] = []

  /** With a `queue`, some transfers also send a receipt there, in the same transaction. */
  constructor(topic: string, random: Random, queue?: string) {
    this.#topic = topic
    this.#random = random
    this.#queue = queue
  }

  static hasReceipt = (transfer: number): boolean => transfer % 10 === 0

  /** The group skips to the end if it finds no offsets, as by default, so it gets its first ones here. */
  async create(bootstrap: string): Promise<void> {
    const topic = this.#topic
    await gregorAt(bootstrap, `topics create ${topic} --partitions ${ACCOUNTS}`)
    const partitions = Array.from({ length: ACCOUNTS }, (_, partition) => ({ partition, offset: '0' }))
    await withAdmin(kafkaClient(bootstrap), (admin) => admin.setOffsets({ groupId: topic, topic, partitions }))
  }

  /** Starts the clients, and resolves once the tellers and the auditor are at work. */
  async open(bootstrap: string): Promise<void> {
    const [confirmed, audited] = [this.confirmed.size, this.#audits.size]
    const kafka = kafkaClient(bootstrap, impatient)
    this.#isOpen = true
    const tellers = Array.from({ length: TELLERS }, (_, index) => () => this.#tell(kafka, `${this.#topic}-${index}`))
    this.#clients = [...tellers, () => this.#audit(kafka)].map(async (work) => {
      while (this.#isOpen) await work().catch(() => pause(200))
    })
    const isBusy = (): boolean => this.confirmed.size > confirmed + 20 && this.#audits.size > audited
    await until('the bank is at work', isBusy, 120_000)
  }

  async close(): Promise<void> {
    this.#isOpen = false
    await Promise.all(this.#clients)
  }

  /** Checks that each transfer is whole or absent, and returns the entries. The bank must be closed. */
  async checkBalances(bootstrap: string): Promise<Entry[]> {
    const entries = await committedValues<Entry>(bootstrap, this.#topic)
    const transfers = groupBy(entries, ({ transfer }) => transfer)
    const isWhole = (halves: Entry[]): boolean => halves.length === 2 && halves[0]!.amount === -halves[1]!.amount
    expect([...transfers.values()].filter((halves) => !isWhole(halves))).toEqual([])
    expect([...this.aborted].filter((transfer) => transfers.has(transfer))).toEqual([])
    return entries
  }

  /** Lets the group read to the end. Returns the entries that it has received more than once. */
  async checkAudit(bootstrap: string, entries: readonly Entry[]): Promise<string[]> {
    const skipped = (): string[] => entries.map(keyOf).filter((key) => !this.#audits.has(key))
    this.#isOpen = true
    this.#clients = [this.#audit(kafkaClient(bootstrap))]
    await until('the group has all entries', () => skipped().length === 0, 60_000).catch(() => {})
    await this.close()
    expect(skipped()).toEqual([])
    return [...this.#audits].flatMap(([key, count]) => (count > 1 ? key : []))
  }

  async #tell(kafka: Kafka, transactionalId: string): Promise<void> {
    const random = this.#random
    const producer = kafka.producer({ transactionalId, maxInFlightRequests: 1, createPartitioner: () => () => 0 })
    try {
      await producer.connect()
      while (this.#isOpen) {
        const transfer = this.#transfers++
        const [from, amount] = [random.int(ACCOUNTS), 1 + random.int(100)]
        const to = (from + 1 + random.int(ACCOUNTS - 1)) % ACCOUNTS
        const transaction = await producer.transaction()
        const send = (topic: string, partition: number, value: unknown) =>
          transaction.send({ topic, messages: [{ partition, value: JSON.stringify(value) }] })
        await send(this.#topic, from, { transfer, account: from, amount: -amount })
        await send(this.#topic, to, { transfer, account: to, amount })
        if (this.#queue !== undefined && Bank.hasReceipt(transfer)) await send(this.#queue, 0, transfer)
        const outcomes = random.int(8) === 0 ? this.aborted : this.confirmed
        await (outcomes === this.aborted ? transaction.abort() : transaction.commit())
        outcomes.add(transfer)
        await pause(random.int(20))
      }
    } finally {
      await producer.disconnect()
    }
  }

  async #audit(kafka: Kafka): Promise<void> {
    const timeouts = { sessionTimeout: 6000, heartbeatInterval: 1000, maxWaitTimeInMs: 100 }
    const consumer = kafka.consumer({ groupId: this.#topic, ...timeouts, retry: impatient })
    let hasCrashed = false
    consumer.on(consumer.events.CRASH, () => (hasCrashed = true))
    try {
      await consumer.connect()
      await consumer.subscribe({ topic: this.#topic })
      await consumer.run({
        eachMessage: async ({ message }) => {
          const key = keyOf(JSON.parse(String(message.value)) as Entry)
          this.#audits.set(key, (this.#audits.get(key) ?? 0) + 1)
        }
      })
      await until('the auditor ends', () => !this.#isOpen || hasCrashed, 600_000)
    } finally {
      await consumer.disconnect()
    }
  }
}

const keyOf = ({ transfer, account }: Entry): string => `transfer ${transfer} in account ${account}`
