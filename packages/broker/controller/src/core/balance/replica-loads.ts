import type { BrokerId } from '@gregor/base'
import type { BalancePartition } from '@gregor/metadata'

/** Describes the replicas in one of a broker's log dirs, and the volume that holds that log dir. */
export interface ReportedDir {
  /** Negative if unknown. */
  readonly totalBytes: number
  readonly usableBytes: number
  /** Negative if unknown. */
  readonly usedBytes: number
  readonly replicas: Iterable<{ readonly topic: string; readonly partition: number } & ReplicaSize>
}

type ReplicaSize = Pick<BalancePartition, 'bytes' | 'copyBytes'>

export interface Volumes {
  readonly diskBytes: number | undefined
  readonly usedBytes: number | undefined
}

/** The approximate window over which the write rate is averaged. */
const AVERAGE_MS = 3_600_000

interface PartitionLoad {
  bytes: number
  copyBytes?: number | undefined
  /** The bytes written per second. Undefined until the second report arrives. */
  rate: number | undefined
  atMs: number
}

/**
 * Tracks partition sizes and write rates, based on periodic reports from brokers. A report that shows a smaller log
 * does not affect the write rate, because old segments must have been deleted.
 */
export class ReplicaLoads {
  readonly #topics = new Map<string, PartitionLoad[]>()
  /** Cached by topic, because a plan looks up every partition. */
  readonly #meanRates = new Map<string, number>()
  readonly #volumes = new Map<BrokerId, Volumes>()

  /** Only leaders are measured. The `counts` callback decides whether a replica is included. */
  note(
    broker: BrokerId,
    report: { readonly dirs: readonly ReportedDir[]; readonly nowMs: number },
    counts: (topic: string, partition: number) => boolean
  ): void {
    this.#meanRates.clear()
    this.#volumes.set(broker, volumesOf(report.dirs))
    for (const { replicas } of report.dirs) {
      for (const { topic, partition, bytes, copyBytes } of replicas) {
        if (counts(topic, partition)) this.#measure(topic, partition, { bytes, copyBytes, atMs: report.nowMs })
      }
    }
  }

  forgetTopic(topic: string): void {
    this.#topics.delete(topic)
    this.#meanRates.delete(topic)
  }

  partition(topic: string, partition: number): ReplicaSize & { readonly rate: number } {
    const load = this.#topics.get(topic)?.[partition]
    return { bytes: load?.bytes ?? 0, copyBytes: load?.copyBytes, rate: load?.rate ?? this.#meanRate(topic) }
  }

  volumes(broker: BrokerId): Volumes {
    return this.#volumes.get(broker) ?? unknownVolumes
  }

  /**
   * Estimates the rate of a partition that has not been measured yet. With a rate of 0, a broker that missed a report
   * would look idle, and the balancer would make it the leader of more busy partitions.
   */
  #meanRate(topic: string): number {
    let mean = this.#meanRates.get(topic)
    if (mean === undefined) {
      const rates = this.#topics.get(topic)?.flatMap(({ rate }) => rate ?? []) ?? []
      mean = rates.reduce((sum, rate) => sum + rate / rates.length, 0)
      this.#meanRates.set(topic, mean)
    }
    return mean
  }

  #measure(topic: string, partition: number, now: ReplicaSize & { readonly atMs: number }): void {
    const loads = this.#topics.get(topic) ?? []
    this.#topics.set(topic, loads)
    const before = loads[partition]
    if (before === undefined) {
      loads[partition] = { ...now, rate: undefined }
      return
    }
    const passedMs = now.atMs - before.atMs
    if (passedMs > 0 && now.bytes >= before.bytes) {
      const rate = ((now.bytes - before.bytes) * 1000) / passedMs
      const weight = before.rate === undefined ? 1 : 1 - Math.exp(-passedMs / AVERAGE_MS)
      before.rate = (before.rate ?? 0) * (1 - weight) + rate * weight
    }
    before.bytes = now.bytes
    before.copyBytes = now.copyBytes
    before.atMs = now.atMs
  }
}

const unknownVolumes: Volumes = { diskBytes: undefined, usedBytes: undefined }

/**
 * Measures usage as `df` does: blocks that the file system reserves count neither as used nor as part of the disk. Log
 * dirs with identical totals are assumed to be on the same volume.
 */
function volumesOf(dirs: readonly ReportedDir[]): Volumes {
  const volumes = new Map(dirs.map((dir) => [`${dir.totalBytes} ${dir.usableBytes}`, dir]))
  let [diskBytes, usedBytes] = [0, 0]
  for (const volume of volumes.values()) {
    if (volume.usedBytes < 0 || volume.usableBytes < 0) return unknownVolumes
    diskBytes += volume.usedBytes + volume.usableBytes
    usedBytes += volume.usedBytes
  }
  return diskBytes === 0 ? unknownVolumes : { diskBytes, usedBytes }
}
