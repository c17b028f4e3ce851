import type { PartitionLog } from '@gregor/http'

export { isSameTerm, type Term, Unavailable } from '@gregor/http'

export const schemasTopic = '_schemas'

/** The interface to `_schemas`. */
export interface SchemasLog extends PartitionLog {
  create(): Promise<void>
  /** Prepares the topic so that this registry can write to it. Throws if the topic is unsuitable. */
  claim(): Promise<void>
}
