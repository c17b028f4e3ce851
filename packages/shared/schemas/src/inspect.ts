import { createHash } from 'node:crypto'
import { languages } from './languages.ts'
import { attempt, Budget } from './refusal.ts'
import type { InspectOptions, Outcome, SchemaFacts, SchemaFormat, SchemaSource } from './types.ts'

/** Formatting and qualified names can make a schema many times larger, and the broker must buffer the result. */
const characters = (): Budget => new Budget(16 << 20, 'The schema is larger than 16 MiB when fully expanded.')

export function inspectSchema(source: SchemaSource, options: InspectOptions = {}): Outcome<SchemaFacts> {
  const language = languages[source.type]
  const fingerprint = (content: string) => createHash('sha256').update(source.type).update(content).digest('base64url')
  return attempt(() => {
    const description = language.describe(language.parse(source, !options.stored), options)
    const budget = characters()
    for (const text of [description.text, description.content, ...(description.messageNames?.values() ?? [])])
      budget.spend(text.length)
    return {
      text: description.text,
      fingerprint: fingerprint(description.content),
      resolvedFingerprint: fingerprint(description.resolvedContent ?? description.content),
      compiled: description.compiled,
      recordName: description.recordName,
      messageNames: description.messageNames ?? new Map()
    }
  })
}

export function formatSchema(source: SchemaSource, format: SchemaFormat): Outcome<string> {
  const language = languages[source.type]
  return attempt(() => {
    const text = language.format?.(language.parse(source, false), format) ?? source.text
    characters().spend(text.length)
    return text
  })
}
