import { backoffMs } from '@gregor/base'
import { checked, type ClientContext, unlessFailed } from '@gregor/client'
import { ListTransactionsApi } from '@gregor/protocol/messages/list-transactions'
import { sourceCut } from '../../served/cut.ts'
import { callSource } from '../../served/source-call.ts'
import type { GroupOffsets } from './read-offsets.ts'
import type { Reading } from './readings.ts'
import { readTopicStates } from './source-ends.ts'

const holdBackoff = { minMs: 250, maxMs: 10_000 }
const SETTLE = { attempts: 20, pauseMs: 10 }

export type SelectTopics = <Topic extends { readonly name: string | null }>(all: readonly Topic[]) => Topic[]

export interface Ends extends Pick<Reading, 'kind' | 'topics' | 'laterTopics'> {
  /** Offsets that belong to the cut, and are newer than those that were read before it. */
  readonly groups: readonly GroupOffsets[]
  /** False if a commit may have been acknowledged although its markers are not below the ends. */
  readonly isSettled: boolean
}

/** Reads the source's end offsets, as exactly as is needed and as the source allows. */
export class CutReader {
  /** How long the last cut delayed the source's commits. */
  heldMs = 0
  #skipped: readonly string[] = []
  #failures = 0
  #nextHoldMs = -Infinity

  async read(source: ClientContext, select: SelectTopics, isCut: boolean): Promise<Ends> {
    this.heldMs = 0
    const readEnds = () => readTopicStates(source.cluster, select)
    if (!isCut) return { kind: 'plain', topics: await readEnds(), groups: [], isSettled: true }
    const exact = await this.#exactCut(source, select)
    if (exact !== undefined) return exact
    const isSettled = await commitsFinish(source)
    const topics = await readEnds()
    return { kind: 'inexact', topics, laterTopics: await readEnds(), groups: [], isSettled }
  }

  async #exactCut(source: ClientContext, select: SelectTopics): Promise<Ends | undefined> {
    if (source.clock.monotonicMs() < this.#nextHoldMs) return undefined
    const unwanted = (names: readonly string[]): string[] => {
      const wanted = new Set(select(names.map((name) => ({ name }))).map(({ name }) => name))
      return names.filter((name) => !wanted.has(name))
    }
    const ask = () => unlessFailed(callSource(source, sourceCut, { skipped: unwanted(this.#skipped) }))
    let cut = await ask()
    // A single failure is common, for example while the source's brokers load the code for it.
    if (cut === null && this.#failures === 0) cut = await ask()
    if (!cut) {
      this.#nextHoldMs = source.clock.monotonicMs() + backoffMs(this.#failures++, holdBackoff)
      return undefined
    }
    this.#failures = 0
    this.heldMs = cut.heldMs
    const skipped = new Set([...cut.skipped, ...unwanted(cut.topics.map(([name]) => name))])
    this.#skipped = [...skipped]
    const topics = cut.topics
      .filter(([name]) => !skipped.has(name))
      .map(([name, state]) => [name, { ...state, ends: state.ends.map((end) => end ?? Infinity) }] as const)
    return { kind: 'exact', topics: new Map(topics), groups: cut.groups, isSettled: true }
  }
}

/**
 * Waits briefly until the transactions that are being committed have their markers. Kafka before 3.0 cannot list them,
 * and ACLs may hide them, which `MARKERS_MS` allows for.
 */
async function commitsFinish({ cluster, pause }: ClientContext): Promise<boolean> {
  const finishAt = async (id: number): Promise<boolean> => {
    const broker = await cluster.broker(id)
    if (!broker.served.has(ListTransactionsApi.key)) return true
    let producerIdFilters: number[] = []
    for (let attempt = 0; attempt < SETTLE.attempts; attempt++) {
      const listed = await broker.request(ListTransactionsApi, { stateFilters: ['PrepareCommit'], producerIdFilters })
      checked(listed.errorCode, 'the list of transactions')
      producerIdFilters = listed.transactionStates.map(({ producerId }) => producerId)
      if (producerIdFilters.length === 0) return true
      await pause(SETTLE.pauseMs)
    }
    return false
  }
  const brokers = [...(await cluster.refresh()).keys()]
  return (await Promise.all(brokers.map((id) => unlessFailed(finishAt(id))))).every(Boolean)
}
