import type { Session } from '@gregor/admin'
import { count, printable } from '@gregor/base/format'
import { InvalidInputError } from '@gregor/client'
import { CommandError } from '../../errors.ts'
import { bullets } from '../../format/table.ts'
import type { Report } from '../../report.ts'
import type { TerminalSession } from '../../terminal-session.ts'
import {
  configPath,
  ignoring,
  RegistryClient,
  RegistryCode,
  type SchemaVersion,
  subjectPath
} from './registry-client.ts'
import { readSchemaFile, type SchemaFileOptions } from './schema-file.ts'

export async function register(
  session: TerminalSession,
  subject: string,
  file: string,
  options: SchemaFileOptions
): Promise<Report> {
  const registry = new RegistryClient(session)
  const request = { body: await readSchemaFile(session, file, options), query: queryOf(options) }
  const before = await versionsOf(registry, subject)
  const { id, version } = await registry.call<SchemaVersion>('POST', `${subjectPath(subject)}/versions`, request)
  const created = !before.includes(version)
  const text = `${created ? 'registered' : 'already registered'}: ${printable(subject)}, version ${version}, id ${id}`
  return { json: { subject, version, id, type: request.body.schemaType, created }, text }
}

export async function check(
  session: TerminalSession,
  subject: string,
  file: string,
  options: SchemaFileOptions & { readonly against?: number | 'latest' }
): Promise<Report> {
  const registry = new RegistryClient(session)
  const body = await readSchemaFile(session, file, options)
  const path = `/compatibility${subjectPath(subject)}/versions${options.against === undefined ? '' : `/${options.against}`}`
  const { is_compatible: compatible, messages = [] } = await registry.call<{
    readonly is_compatible: boolean
    readonly messages?: readonly string[]
  }>('POST', path, { body, query: { ...queryOf(options), verbose: 'true' } })
  const level = await levelOf(registry, subject)
  const versions = (await versionsOf(registry, subject)).length
  // A misspelled subject has no versions, so reporting "compatible" would be misleading.
  const verdict =
    compatible && versions === 0
      ? `the schema is valid, but there is nothing to compare it with: ${subject} has no versions`
      : `${compatible ? 'compatible' : 'not compatible'} with ${subject} (level ${level})`
  const text = [verdict, ...bullets(messages)].map(printable).join('\n')
  return { json: { subject, compatible, level, versions, messages }, text, healthy: compatible }
}

export async function compatibility(
  session: Session,
  subject: string | undefined,
  { set, reset = false }: { readonly set?: string; readonly reset?: boolean }
): Promise<Report> {
  const registry = new RegistryClient(session)
  const path = configPath(subject)
  const ownConfig = () => registry.call<Config>('GET', path).catch(ignoring(RegistryCode.noConfig))
  if (set !== undefined) await registry.call('PUT', path, { body: { compatibility: set.toUpperCase() } })
  if (reset) {
    const { compatibilityLevel, ...others } = (await ownConfig()) ?? {}
    // The registry can only delete a whole config, which may also contain rules.
    if (compatibilityLevel !== undefined && Object.keys(others).length > 0)
      throw new InvalidInputError(`--reset would also remove ${Object.keys(others).join(', ')}; use --set instead`)
    if (compatibilityLevel !== undefined) await registry.call('DELETE', path)
  }
  const level = await levelOf(registry, subject)
  const inherited = subject !== undefined && (await ownConfig())?.compatibilityLevel === undefined
  const text = `${printable(subject ?? 'default')}: ${level}${inherited ? ' (inherited)' : ''}`
  return { json: { subject: subject ?? null, level, inherited }, text }
}

export async function remove(
  session: Session,
  subject: string,
  version: number | 'latest' | undefined,
  { permanent = false }: { readonly permanent?: boolean }
): Promise<Report> {
  const registry = new RegistryClient(session)
  // Resolve `latest` first, because it refers to a different version after the soft deletion.
  const number = version === 'latest' ? (await registry.version(subject, version)).version : version
  const path = `${subjectPath(subject)}${number === undefined ? '' : `/versions/${number}`}`
  const deleted = (query = {}) => registry.call<number | number[]>('DELETE', path, { query })
  const softly = await deleted().catch(ignoring(RegistryCode.subjectDeleted, RegistryCode.versionDeleted))
  const result = permanent ? await deleted({ permanent: 'true' }) : softly
  const name = printable(number === undefined ? subject : `version ${number} of ${subject}`)
  if (result === undefined) throw new CommandError(`${name} is already soft-deleted; add --permanent to remove it`)
  const versions = [result].flat()
  const what = number === undefined ? `${name} (${count(versions.length, 'version')})` : name
  const text = permanent ? `deleted permanently: ${what}` : `deleted: ${what}; existing records can still be decoded`
  return { json: { subject, versions, permanent }, text }
}

interface Config {
  readonly compatibilityLevel?: string
}

const queryOf = ({ normalize }: SchemaFileOptions) => ({ normalize: normalize === true ? 'true' : undefined })

const levelOf = async (registry: RegistryClient, subject: string | undefined): Promise<string> =>
  (await registry.call<Required<Config>>('GET', configPath(subject), { query: { defaultToGlobal: 'true' } }))
    .compatibilityLevel

const versionsOf = async (registry: RegistryClient, subject: string): Promise<readonly number[]> =>
  (await registry.call<number[]>('GET', `${subjectPath(subject)}/versions`).catch(ignoring(RegistryCode.noSubject))) ??
  []
