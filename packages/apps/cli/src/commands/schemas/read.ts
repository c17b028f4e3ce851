import type { Session } from '@gregor/admin'
import { printable } from '@gregor/base/format'
import { InvalidInputError } from '@gregor/client'
import { parseJson, printJson } from '@gregor/data'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'
import type { TerminalSession } from '../../terminal-session.ts'
import { RegistryClient, type SchemaVersion, subjectPath } from './registry-client.ts'

export async function list(
  session: Session,
  subject: string | undefined,
  { deleted = false }: { readonly deleted?: boolean }
): Promise<Report> {
  const registry = new RegistryClient(session)
  const query = { deleted: String(deleted) }
  const versions: SchemaVersion[] = []
  if (subject === undefined) {
    const all = await registry.call<SchemaVersion[]>('GET', '/schemas', { query: { ...query, latestOnly: 'true' } })
    for (const latest of all) versions.push(latest)
  } else {
    for (const version of await registry.call<number[]>('GET', `${subjectPath(subject)}/versions`, { query }))
      versions.push(await registry.version(subject, version, { deleted }))
  }
  const schemas = versions.map(summaryOf)
  const rows = schemas.map((one) => [one.subject, one.version, one.id, one.type, one.deleted ? 'yes' : 'no'])
  const text =
    schemas.length === 0
      ? 'There are no schemas. `gregor schemas register SUBJECT FILE` adds one.'
      : table(['subject', 'version', 'id', 'type', ...(deleted ? ['deleted'] : [])], rows)
  return { json: { schemas }, text }
}

/** Prints only the schema, so that the output can be saved to a file. */
export async function get(
  session: TerminalSession,
  subject: string | undefined,
  version: number | 'latest' | undefined,
  { id, deleted = false }: { readonly id?: number; readonly deleted?: boolean }
): Promise<Report> {
  const registry = new RegistryClient(session)
  if (id === undefined ? subject === undefined : version !== undefined)
    throw new InvalidInputError('specify a subject with an optional version, or specify --id')
  const found = await (id === undefined
    ? registry.version(subject!, version ?? 'latest', { deleted })
    : registry.withId(id, subject))
  const { schema, references = [], metadata, ruleSet } = found
  const parsed = found.schemaType === 'PROTOBUF' ? undefined : parseJson(schema)
  const text = parsed?.ok === true ? printJson(parsed.value, 2) : schema.trimEnd()
  return {
    json: { ...summaryOf(found), schema, references, metadata, ruleSet },
    text: session.terminal ? text.split('\n').map(printable).join('\n') : text
  }
}

const summaryOf = ({ subject, version, id, schemaType: type, deleted = false }: SchemaVersion) => ({
  subject,
  version,
  id,
  type,
  deleted
})
