import type { MetadataDelta } from '@gregor/metadata'

/** A component of a broker. Components receive metadata changes in order. They are stopped in reverse order. */
export interface Component {
  readonly onMetadata?: (delta: MetadataDelta) => void
  readonly stop?: () => void | Promise<void>
}
