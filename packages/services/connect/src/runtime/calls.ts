import type { SourceOffset } from '../kit/index.ts'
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
  /** Whether `bytesMax` is only the broker's default, and the connector's owner may change it for the topic. */
  readonly isAdjustable?: boolean
  /** Why the topic accepts no records from the connector. */
  readonly refusal?: string | undefined
}
