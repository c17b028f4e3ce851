import type { Session } from '@gregor/admin'
import { acknowledgeIncidents, createLink, deleteLink, pauseLink, resumeLink } from '@gregor/admin/links'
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
