import { compilePattern, err, ok, type Pattern, type Result } from '@gregor/base'

/** The client attributes that a subscription can match on. The names are the same as in Kafka. */
const clientAttributes = [
  'client_instance_id',
  'client_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port'
] as const
export type ClientAttribute = (typeof clientAttributes)[number]

export type ClientMatch = (client: Readonly<Record<ClientAttribute, string>>) => boolean

/** Parses `name=expression` entries. Each expression must match the entire value. An error names the invalid entry. */
export function parseClientMatch(entries: readonly string[]): Result<ClientMatch, string> {
  const patterns = new Map<ClientAttribute, Pattern>()
  for (const entry of entries) {
    const [name, expression, ...more] = entry.split('=').map((part) => part.trim())
    const attribute = clientAttributes.find((known) => known === name)
    if (attribute === undefined || expression === undefined || expression === '' || more.length > 0) {
      return err(
        `Illegal client matching pattern: ${entry}: use name=expression, with one of ${clientAttributes.join(', ')}`
      )
    }
    const pattern = compilePattern(expression)
    if (typeof pattern === 'string') return err(`Illegal client matching pattern: ${entry}: ${pattern}`)
    patterns.set(attribute, pattern)
  }
  return ok((client) => [...patterns].every(([attribute, matches]) => matches(client[attribute])))
}
