import type { SchemaType } from '@gregor/data'
import { checkCompatibility, compileCodec, inspectSchema } from '../src/engine.ts'
import type {
  CompatibilityLevel,
  CompatibilityPolicy,
  InspectOptions,
  Outcome,
  SchemaFault,
  SchemaSource
} from '../src/index.ts'

const textOf = (schema: unknown): string => (typeof schema === 'string' ? schema : JSON.stringify(schema))
const sourceOf =
  (type: SchemaType) =>
  (schema: unknown, references: Record<string, unknown> = {}): SchemaSource => ({
    type,
    text: textOf(schema),
    references: Object.entries(references).map(([name, one]) => ({ name, text: textOf(one) }))
  })

export const avro = sourceOf('AVRO')
export const json = sourceOf('JSON')
export const proto = sourceOf('PROTOBUF')
export const proto3 = (body: string, references?: Record<string, string>) =>
  proto(`syntax = "proto3"; ${body}`, references)
export const record = (fields: object[], more: object = {}) => ({ type: 'record', name: 'Order', fields, ...more })

export function valueOf<Value>(outcome: Outcome<Value>): Value {
  if (!outcome.ok) throw new Error(outcome.error.message)
  return outcome.value
}

export function faultOf(outcome: Outcome<unknown>): SchemaFault {
  if (outcome.ok) throw new Error('it was not refused')
  return outcome.error
}

export const factsOf = (source: SchemaSource, options?: InspectOptions) => valueOf(inspectSchema(source, options))
export const refusalOf = (source: SchemaSource) => faultOf(inspectSchema(source)).message
export const codecOf = (source: SchemaSource) => valueOf(compileCodec(source))

export const verdictOf = (
  old: SchemaSource,
  candidate: SchemaSource,
  level: CompatibilityLevel = 'BACKWARD',
  policy?: CompatibilityPolicy
) => valueOf(checkCompatibility({ level, policy, candidate, earlier: [{ version: 1, schema: old }] }))

/** Returns the results for BACKWARD and FORWARD, such as `yes / no`. */
export const directions = (old: SchemaSource, candidate: SchemaSource, policy?: CompatibilityPolicy): string =>
  (['BACKWARD', 'FORWARD'] as const)
    .map((level) => (verdictOf(old, candidate, level, policy).compatible ? 'yes' : 'no'))
    .join(' / ')

/** Uses a fixed seed, so that failures are reproducible. */
export const runs = (numRuns: number) => ({ numRuns, seed: 1 })

export const standard = { isStandardJson: true } as const
