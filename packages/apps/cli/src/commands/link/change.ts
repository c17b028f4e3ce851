import type { Session } from '@gregor/admin'
import { acknowledgeIncidents, alterLink, createLink, deleteLink, pauseLink, resumeLink } from '@gregor/admin/links'
import { count } from '@gregor/base/format'
import type { Report } from '../../report.ts'
import { type ChangeOptions, changeReport, selection, type SourceOptions, topicsText } from './shared.ts'

interface CreateOptions extends SourceOptions {
  readonly source: readonly string[]
  readonly groups?: readonly string[] | false
  readonly acls: boolean
  readonly schemas?: string
  readonly keepRecords?: boolean
  readonly forward?: boolean
}

export async function create(
  session: Session,
  name: string,
  topics: string[],
  options: CreateOptions
): Promise<Report> {
  const { source, groups, schemas } = options
  const json = await createLink.run(session, {
    ...selection(name, topics, options),
    bootstrap: source,
    client: options.client,
    bytesPerSecond: options.rate,
    groups: groups === false ? [] : groups,
    copiesAcls: options.acls,
    schemas: schemas === undefined || schemas === 'topic' || schemas === 'none' ? schemas : { registryUrl: schemas },
    keepsRecords: options.keepRecords,
    forwardsWrites: options.forward
  })
  const what = `${topicsText(json)} from cluster ${json.sourceClusterId}`
  if (json.dryRun) return changeReport(json, `The checks passed. Link ${name} would copy ${what}.`)
  return changeReport(json, `Link ${name} copies ${what}.`, `\`gregor link status ${name}\` shows the progress.`)
}

/** False stands for the option's `--no-` form. */
interface AlterOptions {
  readonly dryRun?: boolean
  readonly source?: readonly string[]
  readonly client?: string | false
  readonly rate?: number | false
  readonly exclude?: readonly string[] | false
  readonly groups?: readonly string[] | false
}

const settingNames: Readonly<Record<string, string>> = {
  bootstrap: 'addresses',
  client: 'client file',
  bytesPerSecond: 'rate',
  excludedTopics: 'exclusions'
}

export async function alter(session: Session, name: string, topics: string[], options: AlterOptions): Promise<Report> {
  const { source, client, rate, exclude, groups } = options
  const json = await alterLink.run(session, {
    ...selection(name, topics, {}),
    dryRun: options.dryRun,
    bootstrap: source,
    client: client || undefined,
    bytesPerSecond: rate || undefined,
    unset: [
      ...(client === false ? (['client'] as const) : []),
      ...(rate === false ? (['bytesPerSecond'] as const) : [])
    ],
    excludedTopics: exclude === false ? [] : exclude,
    groups: groups === false ? [] : groups
  })
  const changed = json.changed.map((field) => settingNames[field] ?? field).join(', ')
  return changeReport(
    json,
    changed === ''
      ? `Link ${name} already has these settings.`
      : `${json.dryRun ? 'This would change' : 'Changed'} link ${name}: ${changed}.`,
    json.topics.length === 0 ? '' : `It ${json.dryRun ? 'would also copy' : 'now also copies'} ${topicsText(json)}.`
  )
}

export async function pause(session: Session, name: string, topics: string[], options: ChangeOptions): Promise<Report> {
  const json = await pauseLink.run(session, selection(name, topics, options))
  return changeReport(
    json,
    `Link ${name} ${json.dryRun ? 'would pause' : 'has paused'} ${topicsText(json)}.`,
    json.dryRun
      ? ''
      : `The amount of data that a failover would lose keeps growing until you run \`gregor link resume ${name}\`.`
  )
}

export async function resume(
  session: Session,
  name: string,
  topics: string[],
  options: ChangeOptions
): Promise<Report> {
  const json = await resumeLink.run(session, selection(name, topics, options))
  return changeReport(json, `Link ${name} ${json.dryRun ? 'would resume' : 'has resumed'} ${topicsText(json)}.`)
}

export async function acknowledge(session: Session, name: string, { dryRun }: ChangeOptions): Promise<Report> {
  const json = await acknowledgeIncidents.run(session, { name, dryRun })
  const incidents = `${count(json.incidents, 'incident')} of link ${name}`
  return changeReport(json, json.dryRun ? `This would acknowledge ${incidents}.` : `Acknowledged ${incidents}.`)
}

export async function remove(session: Session, name: string, { dryRun }: ChangeOptions): Promise<Report> {
  const json = await deleteLink.run(session, { name, dryRun })
  const kept = json.topics.length === 0 ? '' : ` This cluster keeps ${topicsText(json)}.`
  return changeReport(json, `Link ${name} ${json.dryRun ? 'can be' : 'was'} deleted.${kept}`)
}
