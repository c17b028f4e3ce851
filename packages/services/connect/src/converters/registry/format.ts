import { type Payload, type TypedValue, type Value } from '@gregor/data'

export interface FormatOptions {
  /**
   * Set if the converter is selected by its short name. The converter then preserves the types that Confluent's
   * converters would truncate or wrap.
   */
  readonly isNative: boolean
  /** Whether values are read with types that Kafka Connect does not have, for a sink that only prints them. */
  readonly readsFullModel: boolean
  readonly replacesNull: boolean
  readonly scrubsNames: boolean
  readonly hasNumericDecimals: boolean
  /** JSON Schema only: whether objects forbid additional properties. */
  readonly closesObjects: boolean
  /** Protobuf only: whether optional fields get the label `optional`, which distinguishes null from zero. */
  readonly marksOptional: boolean
}

export interface FormatWriter {
  readonly text: string
  readonly recordName: string | undefined
  readonly write: (value: Value) => Payload
  /** Set if the schema depends on the subject's earlier versions, which are passed with the oldest first. */
  readonly following?: (versions: readonly string[]) => FormatWriter
}

export type FormatReader = (payload: Payload) => TypedValue

/**
 * Thrown if a schema cannot be expressed as a Kafka Connect schema. Its records are then read as JSON without a schema.
 */
export class NoConnectSchema extends Error {}

/**
 * Aborts the mapping if a schema is recursive, or if it reuses its types so often that the expanded schema would be
 * huge.
 */
export function expansionLimit(): <Result>(expand: () => Result) => Result {
  let [depthLeft, typesLeft] = [32, 10_000]
  return (expand) => {
    if (--depthLeft < 0 || --typesLeft < 0) throw new NoConnectSchema()
    const result = expand()
    depthLeft++
    return result
  }
}
