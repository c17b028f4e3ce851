import { createHash } from 'node:crypto'
import { languages } from './languages.ts'
import { attempt } from './refusal.ts'
import type { InspectOptions, Outcome, SchemaFacts, SchemaFormat, SchemaSource } from './types.ts'

export function inspectSchema(source: SchemaSource, options: InspectOptions = {}): Outcome<SchemaFacts> {
  const language = languages[source.type]
  const fingerprint = (content: string) => createHash('sha256').update(source.type).update(content).digest('base64url')
  return attempt(() => {
    const description = language.describe(language.parse(source, !options.stored), options.normalize ?? false)
    return {
      text: description.text,
      fingerprint: fingerprint(description.content),
      resolvedFingerprint: fingerprint(description.resolvedContent ?? description.content),
      recordName: description.recordName,
      messageNames: description.messageNames ?? new Map()
    }
  })
}

export function formatSchema(source: SchemaSource, format: SchemaFormat): Outcome<string> {
  const language = languages[source.type]
  return attempt(() => language.format?.(language.parse(source, false), format) ?? source.text)
}
