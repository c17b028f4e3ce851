import type { MetadataDelta } from '@gregor/metadata'

/** A part of a broker. The node passes metadata changes to its components in order, and stops them in reverse order. */
export interface Component {
  readonly onMetadata?: (delta: MetadataDelta) => void
  readonly stop: () => void | Promise<void>
}
