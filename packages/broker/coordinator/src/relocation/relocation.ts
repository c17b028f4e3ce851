import { ErrorCode } from '@gregor/protocol'
import { AdoptionJob } from './adoption-job.ts'
import type { Misplaced } from './inputs.ts'
import type { RelocationOptions } from './options.ts'
import { misplacedIn, partnerOf } from './partners.ts'
import type { MisplacedStateRequest, MisplacedStateResponse } from './ports.ts'

/** Once a response exceeds this size, no more entries are added. */
const RESPONSE_BYTES_MAX = 4 * 1024 * 1024

/**
 * Repairs a cluster that was migrated from Kafka while `gregor.coordinator.version` was 0. In such a cluster, about
 * half of the keys that Kafka wrote are in the wrong partition, where requests never look for them. Each partition
 * copies its keys from the partition in which Kafka stored them (the source). The source then deletes them. Every step
 * is idempotent, so progress is not stored. If the cluster was never migrated, the source has no such keys, and a
 * single request is enough.
 */
export class Relocation<Record> {
  readonly #options: RelocationOptions<Record>
  readonly #epochs = new Map<number, number>()
  readonly #jobs = new Map<number, AdoptionJob<Record>>()
  /** The partitions whose misplaced state has been fully relocated. No new misplaced state can appear later. */
  readonly #done = new Set<number>()

  constructor(options: RelocationOptions<Record>) {
    this.#options = options
  }

  /** Called before a partition is loaded. Returns true if the partition may have to take over misplaced state. */
  begin(partition: number, leaderEpoch: number): boolean {
    this.end(partition)
    this.#epochs.set(partition, leaderEpoch)
    const { relocation: ports, placement, partitionCount } = this.#options
    if (ports === undefined || placement() === 'kafka' || this.#done.has(partition)) return false
    const partner = partnerOf(partition, partitionCount())
    if (partner === partition) return false
    const job = new AdoptionJob({
      ...this.#options,
      ports,
      partition,
      partner,
      leaderEpoch,
      onDone: () => {
        this.#done.add(partition)
        this.#jobs.delete(partition)
      }
    })
    this.#jobs.set(partition, job)
    job.start()
    return true
  }

  end(partition: number): void {
    this.#jobs.get(partition)?.stop()
    this.#jobs.delete(partition)
  }

  close(): void {
    for (const partition of this.#jobs.keys()) this.end(partition)
  }

  onMetadata(): void {
    for (const job of this.#jobs.values()) job.onMetadata()
  }

  /** Whether any partition is still waiting for state that Kafka stored in another partition. */
  get isLoading(): boolean {
    return [...this.#jobs.values()].some((job) => job.isLoading)
  }

  /** Whether requests for a key must wait because Kafka may have stored the key's state in another partition. */
  isLoadingKey(partition: number, key: string): boolean {
    return this.#jobs.get(partition)?.isLoading === true && this.#misplacedIn(key) !== undefined
  }

  /** True if Kafka stored this key in a partition that still holds state for it, and that state may still change. */
  awaits(partition: number, key: string): boolean {
    return this.#jobs.get(partition)?.awaits(key) === true
  }

  /** Whether a key that is stored in this partition belongs in a different partition. */
  isMisplaced(partition: number, key: string): boolean {
    return this.#misplacedIn(key) === partition
  }

  /** True if another partition may have copied the key's state. If so, this partition must not change the state. */
  isOffered(partition: number, key: string): boolean {
    return this.#options.relocation !== undefined && this.isMisplaced(partition, key)
  }

  /** Handles a request from another partition that is taking over the misplaced state stored in this partition. */
  async serve({ partition, releases }: MisplacedStateRequest): Promise<MisplacedStateResponse> {
    const { submit, partitionCount } = this.#options
    if (partitionCount() === 0) return rejection(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    const isMisplaced = (key: string): boolean => this.isMisplaced(partition, key)
    const errorCodes = await Promise.all(
      releases
        .filter(({ key }) => isMisplaced(key))
        .map(({ key, isSuperseded }) =>
          submit<number>(partition, {
            input: (requestId) => ({ type: 'release', requestId, key, isSuperseded }),
            failure: (errorCode) => errorCode
          })
        )
    )
    const errorCode = errorCodes.find((code) => code !== ErrorCode.NONE)
    if (errorCode !== undefined) return rejection(errorCode)
    const listed = await submit<readonly Misplaced<Record>[] | number>(partition, {
      input: (requestId) => ({ type: 'list-misplaced', requestId, isMisplaced }),
      failure: (code) => code
    })
    return typeof listed === 'number' ? rejection(listed) : this.#respond(partition, listed)
  }

  #respond(partition: number, listed: readonly Misplaced<Record>[]): MisplacedStateResponse {
    const entries: MisplacedStateResponse['entries'][number][] = []
    let bytes = 0
    // List the entries that can no longer change (`isFinal`) first. Once they are released, later responses have room
    // for the other entries.
    for (const misplaced of listed.toSorted((left, right) => Number(right.isFinal) - Number(left.isFinal))) {
      if (bytes > RESPONSE_BYTES_MAX) break
      const records = misplaced.records.map((record) => {
        const { key, value } = this.#options.codec.encode(record)
        bytes += key.length + value!.length
        return { key, value: value! }
      })
      entries.push({ ...misplaced, records })
    }
    const leaderEpoch = this.#epochs.get(partition)!
    return { errorCode: ErrorCode.NONE, leaderEpoch, entries, hasMore: entries.length < listed.length }
  }

  #misplacedIn(key: string): number | undefined {
    const { placement, partitionCount } = this.#options
    return placement() === 'masked' ? misplacedIn(key, partitionCount()) : undefined
  }
}

const rejection = (errorCode: number): MisplacedStateResponse => ({
  errorCode,
  leaderEpoch: -1,
  entries: [],
  hasMore: false
})
