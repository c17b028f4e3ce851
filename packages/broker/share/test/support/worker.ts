import type { Clock } from '@gregor/base'
import type { SharePartitionKey } from '@gregor/coordinator'
import { errorInfo } from '@gregor/protocol'
import { AcknowledgeType } from '../../src/core/acknowledgements.ts'
import { type PartitionResponse, shareAcknowledge, shareFetch, type SharePartitionManager } from '../../src/index.ts'
import type { FetchLimits } from '../../src/share-fetch.ts'
import type { FetchRequest, ShareResponse } from '../../src/share-requests.ts'

interface Leader {
  readonly manager: SharePartitionManager
  readonly time: Clock
  readonly key: SharePartitionKey
  readonly logs: ReadonlyMap<SharePartitionKey, unknown>
}

export type Verdict = keyof typeof AcknowledgeType
type Fetch = Partial<FetchLimits> & { readonly waitMs?: number; readonly request?: Partial<FetchRequest> }

/** A member and its session. Offsets refer to the first partition unless a request says otherwise. */
export class Worker {
  readonly memberId: string
  epoch = 0
  readonly #leader: Leader
  readonly #goneTasks = new Set<() => void>()

  constructor(leader: Leader, memberId: string) {
    this.#leader = leader
    this.memberId = memberId
  }

  fetch({ waitMs = 0, request, ...limits }: Fetch = {}): Promise<ShareResponse> {
    const { manager, time, logs } = this.#leader
    const partitions = this.epoch === 0 ? [...logs.keys()].map((key) => ({ ...key, acknowledgementBatches: [] })) : []
    const usual = { minBytes: 1, maxBytes: 2 ** 26, maxRecords: 500, batchSize: 500, isExact: false, room: undefined }
    const all = { ...usual, deadlineMs: time.monotonicMs() + waitMs, ...limits }
    return shareFetch(manager, { ...this.#next(), partitions, forgotten: [], limits: all, ...request })
  }

  async answers(fetch?: Fetch): Promise<readonly PartitionResponse[]> {
    const response = await this.fetch(fetch)
    if (!response.ok) throw new Error(response.error.errorMessage)
    return response.value.partitions
  }

  /**
   * Fetches records and returns the acquired offsets, such as `0-4` or `7`. The suffix `#2` marks a second delivery.
   */
  async take(fetch?: Fetch): Promise<string> {
    const ranges = (await this.answers(fetch)).flatMap(({ acquired = [] }) => acquired)
    return ranges
      .map(
        ({ firstOffset: first, lastOffset: last, deliveryCount: count }) =>
          `${first}${last > first ? `-${last}` : ''}${count > 1 ? `#${count}` : ''}`
      )
      .join(' ')
  }

  /** Acknowledges offsets in the format that `take` returns. Resolves with the error name. */
  settle(verdict: Verdict, offsets: string, errorText: string | null = null): Promise<string> {
    const batches = offsets.split(' ').map((range) => {
      const [firstOffset = 0, lastOffset = firstOffset] = range.split('#')[0]!.split('-').map(Number)
      return { firstOffset, lastOffset, acknowledgeTypes: [AcknowledgeType[verdict]], errorText }
    })
    return this.acknowledge(batches, { isRenewAck: verdict === 'renew' })
  }

  async acknowledge(
    acknowledgementBatches: FetchRequest['partitions'][number]['acknowledgementBatches'],
    request: Partial<FetchRequest> = {}
  ): Promise<string> {
    const { manager, key } = this.#leader
    const response = await shareAcknowledge(manager, {
      ...this.#next(),
      partitions: [{ ...key, acknowledgementBatches }],
      ...request
    })
    const refusal = response.ok ? response.value.partitions[0]?.acknowledgeRefusal : response.error
    return errorInfo(refusal?.errorCode ?? 0).name
  }

  /** Gives back a record that reached no worker. With `errorText`, the member cannot read the record. */
  giveBack(offset: number, errorText: string | null = null): Promise<string> {
    const acknowledgeTypes = [AcknowledgeType.release]
    return this.acknowledge([
      { firstOffset: offset, lastOffset: offset, acknowledgeTypes, errorText, isUndelivered: true }
    ])
  }

  /** Ends the session, as a worker does after it has stopped processing. */
  async leave(): Promise<void> {
    await this.acknowledge([], { epoch: -1 })
    this.disconnect()
  }

  disconnect(): void {
    this.epoch = 0
    for (const task of this.#goneTasks) task()
    this.#goneTasks.clear()
  }

  #next(): Omit<FetchRequest, 'partitions' | 'forgotten' | 'limits'> {
    return {
      groupId: this.#leader.key.groupId,
      holder: { memberId: this.memberId, clientId: 'client', host: '127.0.0.1' },
      epoch: this.epoch++,
      isRenewAck: false,
      refusalOf: () => undefined,
      onGone: (task) => {
        this.#goneTasks.add(task)
        return () => this.#goneTasks.delete(task)
      }
    }
  }
}
