import type { CompiledForm, SchemaFacts } from '@gregor/schemas'
import { type Placed, referencesText } from './core/references.ts'

/** Matches the text of a Protobuf schema with the compiled form that a serializer sends, and vice versa. */

type Facts = Pick<SchemaFacts, 'compiled' | 'fingerprint'>

interface Sent {
  readonly proposal: Placed
  readonly facts: Facts
}

/** Returns a key that all forms of a schema have in common. */
export const indexKeyOf = ({ compiled, fingerprint }: Facts): string => compiled?.reduced.at(-1) ?? fingerprint

export function isOtherForm(stored: Placed, known: Facts | undefined, { proposal, facts }: Sent): boolean {
  const [a, b] = [known?.compiled, facts.compiled]
  if (a === undefined || b === undefined) return false
  // If the message indexes differ, records would be decoded as the wrong message.
  if (a.indexLayout !== b.indexLayout) return false
  if (a.fingerprint !== b.fingerprint && !isReductionOf(a, b) && !isReductionOf(b, a)) return false
  const omitted = [...a.missingImports, ...b.missingImports]
  return referencesWithout(stored, omitted) === referencesWithout(proposal, omitted)
}

/** Whether `stored` is the form in which an earlier release stored the submitted descriptor. */
export const isLegacyForm = (stored: Placed, known: Facts | undefined, { proposal, facts }: Sent): boolean =>
  known?.compiled?.isQualified === true &&
  known.compiled.fingerprint === facts.compiled?.legacy &&
  known.compiled.indexLayout === facts.compiled.indexLayout &&
  referencesText(stored) === referencesText(proposal)

const isReductionOf = (compiled: CompiledForm, source: CompiledForm): boolean =>
  compiled.isQualified && source.reduced.includes(compiled.fingerprint)

const referencesWithout = (schema: Placed, names: readonly string[]): string =>
  referencesText({ ...schema, references: schema.references.filter(({ name }) => !names.includes(name)) })
