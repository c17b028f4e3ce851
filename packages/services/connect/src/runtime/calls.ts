import type { SourceOffset, SourceTable } from '../kit/index.ts'
import type { SafetySettings } from '../safety/settings.ts'

/** The result of the call `connect.settings`, which a connector's process makes when it starts. */
export interface ChildSettings {
  /** The connector's config, in which references to secrets are resolved. */
  readonly config: Readonly<Record<string, string>>
  /** Values that must not appear in errors. */
  readonly secrets: readonly string[]
  readonly safety: SafetySettings
}

/** The input of the `validate` call to the validation process. The call returns a list of problems. */
export interface ValidationCall extends ChildSettings {
  readonly name: string
  readonly previous?: ChildSettings['config'] | undefined
}

/** The input of the `verify` call to the validation process. */
export interface VerificationCall {
  readonly sink: ValidationCall
  readonly sources: readonly (ValidationCall & {
    readonly offsets: readonly SourceOffset[]
    readonly isChosen: boolean
  })[]
}

/** The result of the call `connect.topicLimits`. */
export interface TopicLimits {
  readonly bytesMax: number
  readonly requestBytesMax: number
  readonly isCompacted: boolean
  /** How long compaction keeps a tombstone, if the topic is compacted. */
  readonly deleteRetentionMs?: number | undefined
  /** Whether `bytesMax` is only the broker's default, and the connector's owner may change it for the topic. */
  readonly isAdjustable?: boolean
  /** The parts of a record that must refer to a registered schema, if there are any. */
  readonly validated?: readonly SchemaQuestion['field'][] | undefined
  /** How far a record's timestamp may be behind and ahead of the clock. */
  readonly timestampMs?: readonly [before: number, after: number] | undefined
  /** Why the topic accepts no records from the connector. */
  readonly refusal?: string | undefined
}

/** The call `connect.sourceTables` takes a list of topics, and returns a list of these. */
export type CapturedTable = Omit<SourceTable, 'routedTopic'>

/** The input of the call `connect.schemaProblem`. `head` has the first bytes of a key or a value, in hexadecimal. */
export interface SchemaQuestion {
  readonly topic: string
  readonly field: 'key' | 'value'
  readonly head: string
}
