import { ProducerId } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import type { ProducerIdAllocator } from '../ports.ts'

/** Allocates producer ids from blocks that the controller reserves for this broker. */
export class ProducerIdManager {
  private readonly allocator: ProducerIdAllocator
  private readonly image: MetadataImage
  private next = 0
  private end = 0
  /** The pending request for the next block. All callers share this request. */
  private allocating: Promise<void> | undefined

  constructor(allocator: ProducerIdAllocator, image: MetadataImage) {
    this.image = image
    this.allocator = allocator
  }

  /** Returns the next producer id. Rejects if the controller is unreachable. */
  async take(): Promise<ProducerId> {
    // Discard a block that was allocated before the first cluster link was created. It may contain producer ids that
    // the link also copies from the source cluster.
    while (this.next === this.end || this.next < (this.image.ambiguousProducerIdsEnd.get() ?? 0)) {
      this.allocating ??= this.allocate()
      await this.allocating
    }
    return ProducerId(this.next++)
  }

  private async allocate(): Promise<void> {
    try {
      const { first, count } = await this.allocator.allocateProducerIds()
      this.next = first
      this.end = first + count
    } finally {
      this.allocating = undefined
    }
  }
}
