import type { ByteRate, Logger, Semaphore } from '@gregor/base'
import type { Link } from '@gregor/metadata'
import type { LinkContext } from '../parts.ts'
import type { FetchMemory } from './fetch-memory.ts'
import type { LinkMeters } from './link-meters.ts'

/** The context shared by the partitions and connections of one link. */
export interface CopyContext {
  readonly ports: LinkContext
  readonly logger: Logger
  /** The link's current settings. */
  link: Link
  readonly memory: FetchMemory
  /** Limits how many partitions write to `.diverged` topics concurrently, because thousands can diverge at once. */
  readonly saves: Semaphore
  /** Held while a large diverged batch is decompressed in memory. */
  readonly largeSaves: Semaphore
  readonly rate: ByteRate
  readonly meters: LinkMeters
}
