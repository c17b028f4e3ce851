import type { Random } from '@gregor/base'
import type { ClientWorld, Workload, WorkloadShape } from '../../types.ts'
import { ClientProcess, CoordinatorKind } from '../client/client-process.ts'
import { CoordinatorLink } from '../client/coordinator-link.ts'
import { sumCounts } from '../sum-counts.ts'
import type { WorldOf } from '../world-of.ts'
import { CommittedReader, CommittedView } from './committed-reader.ts'
import { copy, COPY_GROUP } from './copier.ts'
import { commitOnce } from './probe.ts'
import { readWhole, waitUntilEnded } from './final-reading.ts'
import { stableOffset } from './group-position.ts'
import { checkCopy, checkLog, checkTransactions, checkView, type LogVerdict } from './final-checks.ts'
import { type Life, ProducerSlot } from './producer-slot.ts'
import { TransactionHistory } from './transaction-history.ts'
import type { TransactionLog } from './transaction-log.ts'
import { write } from './writer.ts'

const HOSTS = 2
/** The extra time that a transaction may take to end after its timeout (T7). */
const GRACE_MS = 5000
const READER_WAIT_MS = 400
const READER_REST_MS = 100

/** The transactional topics. No other workload writes to them. */
export const transactionTopics = { input: 'orders', output: 'copies' } as const

/** Creates transactional producers, read_committed consumers, and processes that copy records to another topic. */
export function createTransactionsWorkload(worldOf: WorldOf, shape: WorkloadShape): Workload {
  const worlds = Array.from({ length: HOSTS }, (_, index) => worldOf(`transactions-${index}`))
  return new TransactionsWorkload(worlds, shape)
}

class TransactionsWorkload implements Workload {
  readonly name = 'transactions'
  readonly #world: ClientWorld
  readonly #topics: readonly string[]
  readonly #history: TransactionHistory
  readonly #views = new Map<TransactionLog, CommittedView>()
  readonly #slots: readonly ProducerSlot[]
  readonly #reader: ClientProcess
  readonly #timeoutMs: number
  #running = false
  #readersLeft = 0

  constructor(worlds: readonly ClientWorld[], shape: WorkloadShape) {
    this.#world = worlds[0]!
    this.#topics = shape.topics.map(({ name }) => name)
    this.#history = new TransactionHistory(shape)
    for (const log of this.#history.logs) this.#views.set(log, new CommittedView())
    this.#timeoutMs = 1500 + this.#world.random.int(3000)
    this.#slots = this.#createSlots(worlds)
    this.#reader = new ClientProcess(worlds.at(-1)!, { name: 'committed-reader', topics: this.#topics })
  }

  get idle(): boolean {
    return !this.#running && this.#readersLeft === 0 && this.#slots.every(({ idle }) => idle)
  }

  start(): void {
    this.#running = true
    for (const slot of this.#slots) slot.start()
    const { logs } = this.#history
    const { random } = this.#world
    const read = [logs[random.int(logs.length)]!, logs.at(-1)!]
    for (const log of new Set(read)) this.#reader.live(() => this.#read(log))
  }

  stop(): void {
    this.#running = false
    for (const slot of this.#slots) slot.stop()
  }

  counts(): Readonly<Record<string, number>> {
    const { transactions } = this.#history
    const of = (outcome: string): number => transactions.filter((one) => one.outcome === outcome).length
    const committedCopies = transactions.filter(({ copied, outcome }) => copied.length > 0 && outcome === 'committed')
    return {
      ...sumCounts(this.#slots.map(({ counts }) => counts)),
      transactions: transactions.length,
      transactionsCommitted: of('committed'),
      transactionsUnclear: of('asked'),
      transactionsCopied: committedCopies.length
    }
  }

  async check(): Promise<void> {
    const process = new ClientProcess(this.#world, { name: 'transactions-check', topics: this.#topics })
    await process.learnTopics()
    const { logs } = this.#history
    await waitUntilEnded(process, logs, process.nowMs + this.#timeoutMs + GRACE_MS)
    for (const { options } of this.#slots) await commitOnce(process, this.#history, options, logs)
    await waitUntilEnded(process, logs, process.nowMs + this.#timeoutMs + GRACE_MS)
    const verdicts = new Map<TransactionLog, LogVerdict>()
    for (const log of this.#history.logs) {
      verdicts.set(log, checkLog(this.#history, log, await readWhole(process, log)))
    }
    const committedTransactions = checkTransactions(this.#history, verdicts)
    for (const [log, verdict] of verdicts) {
      checkView(log, await this.#readAgain(process, log, verdict), verdict)
      checkView(log, this.#views.get(log)!, verdict)
    }
    const groupCoordinator = new CoordinatorLink(process, { kind: CoordinatorKind.group, key: COPY_GROUP })
    for (const log of this.#history.logsOf(transactionTopics.input)) {
      const offset = await stableOffset(process, { groupId: COPY_GROUP, groupCoordinator, log })
      const committedInput = verdicts.get(log)!.committed
      checkCopy(log, { committedInput, committedTransactions, committedOffset: Math.max(offset, 0) })
    }
    process.die()
  }

  /** The converse of T6: a read_committed consumer receives every committed batch. */
  async #readAgain(process: ClientProcess, log: TransactionLog, { committed }: LogVerdict): Promise<CommittedView> {
    const view = new CommittedView()
    const reader = new CommittedReader(process, { log, view, maxWaitMs: READER_WAIT_MS })
    const last = Math.max(-1, ...committed)
    for (let pollsLeft = 200; reader.offset <= last; pollsLeft--) {
      if (pollsLeft === 0)
        throw log.violation('L1', `read_committed consumers get no records from ${reader.offset} onward`)
      await reader.poll()
    }
    for (const offset of committed) {
      if (!view.taken.has(offset))
        throw log.violation('T6', `consumers do not receive the committed record at offset ${offset}`)
    }
    return view
  }

  async #read(log: TransactionLog): Promise<void> {
    this.#readersLeft++
    await this.#reader.learnTopics()
    const view = this.#views.get(log)!
    const reader = new CommittedReader(this.#reader, { log, view, maxWaitMs: READER_WAIT_MS })
    while (this.#running) {
      await reader.poll()
      await this.#reader.sleep(1 + this.#world.random.int(2 * READER_REST_MS))
    }
    this.#readersLeft--
  }

  #createSlots(worlds: readonly ClientWorld[]): ProducerSlot[] {
    const { random } = this.#world
    const inputs = this.#history.logsOf(transactionTopics.input)
    const outputs = this.#history.logsOf(transactionTopics.output)
    const viewOf = (log: TransactionLog): CommittedView => this.#views.get(log)!
    const intervalMs = pick(random, [50, 150, 400])
    const writers = Array.from({ length: pick(random, [1, 2]) }, (_, index) =>
      this.#slot(worlds, `writer-${index}`, (client, slot) => write(client, slot, { logs: inputs, intervalMs }))
    )
    const copyLife: Life = (client, slot) => copy(client, slot, { inputs, outputs, viewOf, intervalMs })
    return [...writers, this.#slot(worlds, 'copier', copyLife)]
  }

  #slot(worlds: readonly ClientWorld[], transactionalId: string, life: Life): ProducerSlot {
    const { random } = this.#world
    return new ProducerSlot({
      transactionalId,
      timeoutMs: this.#timeoutMs,
      implicit: random.int(3) > 0,
      deliveryTimeoutMs: pick(random, [1_500, 3_000, 8_000]),
      topics: this.#topics,
      worlds,
      history: this.#history,
      life
    })
  }
}

function pick(random: Random, values: readonly number[]): number {
  return values[random.int(values.length)]!
}
