import { Violation, type WorkloadShape } from '../../types.ts'
import { PartitionHistory } from './partition-history.ts'

export class LogHistory {
  readonly partitions: readonly PartitionHistory[]
  readonly #byName = new Map<string, PartitionHistory>()
  readonly #producerIds = new Map<number, string>()

  constructor({ topics }: WorkloadShape) {
    this.partitions = topics.flatMap(({ name, partitions }) =>
      Array.from({ length: partitions }, (_, index) => new PartitionHistory(name, index))
    )
    const limited = topics.filter(({ configs }) => configs?.['retention.bytes'] !== undefined)
    for (const partition of this.partitions) {
      this.#byName.set(partition.name, partition)
      partition.deletions.hasRetention = limited.some(({ name }) => name === partition.topic)
    }
  }

  partition(topic: string, index: number): PartitionHistory | undefined {
    return this.#byName.get(`${topic}-${index}`)
  }

  /** Stores a newly assigned producer id and checks that it has not been assigned before. */
  gotProducerId(producerId: number, producer: string): void {
    const before = this.#producerIds.get(producerId)
    if (producerId < 0 || before !== undefined) {
      throw new Violation(
        'T1',
        `producer id ${producerId} is assigned to ${producer}, but was already assigned to ${before ?? 'nobody'}`
      )
    }
    this.#producerIds.set(producerId, producer)
  }
}
