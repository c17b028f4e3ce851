import type { Report, Session } from '@gregor/admin'
import { printable } from '@gregor/admin/format/table'
import { restorePath } from '@gregor/admin/recovery'
import { count, time } from '@gregor/base/format'
import type { RecoveredTopic, RestoreReport } from '@gregor/tier'
import { askBroker, queryOf, type RecoveryFlags } from './ask-broker.ts'
import { missingOffsets, missingTail, missingText, partitionsTable, remarkLines } from './recovered-text.ts'

export interface RestoreFlags extends RecoveryFlags {
  readonly from: string
  readonly force?: true
}

/** Who waits for longer wonders why. */
const PATIENCE_MS = 3000

/** `gregor restore --from BUCKET [TOPIC...]` */
export async function restore(session: Session, topics: readonly string[], flags: RestoreFlags): Promise<Report> {
  const query = queryOf(flags, topics)
  query.set('from', flags.from)
  if (flags.force) query.set('force', 'true')
  const answered = new AbortController()
  void explainWait(session, flags, answered.signal)
  const asked = askBroker<RestoreReport>(session, flags, { method: 'POST', path: restorePath, query })
  const report = await asked.finally(() => answered.abort())
  const dryRun = flags.dryRun === true
  const missing = missingOf(report)
  return {
    json: { ...report, dryRun, missing },
    text: restoreText(report, { dryRun, missing }),
    healthy: report.topics.every(({ outcome }) => outcome !== 'failed')
  }
}

async function explainWait({ pause, remark }: Session, flags: RestoreFlags, answered: AbortSignal): Promise<void> {
  await pause(PATIENCE_MS, answered)
  if (answered.aborted) return
  const watches =
    flags.dryRun || flags.force ? '' : ' It watches for up to 70 seconds whether the former cluster still writes there.'
  remark(`A broker reads the bucket.${watches}`)
}

function missingOf({ topics, otherTopics }: RestoreReport): string[] {
  if (topics.every(({ outcome }) => outcome !== 'restored')) return []
  return [
    missingTail,
    ...otherTopicsText(otherTopics),
    missingOffsets,
    'users, ACLs, quotas, schemas and configs of brokers'
  ]
}

function otherTopicsText(others: RestoreReport['otherTopics']): string[] {
  if (others === null) return ['topics that were not tiered']
  const more = others.count > others.names.length ? ` and ${others.count - others.names.length} more` : ''
  return others.count === 0 ? [] : [`topics that were not tiered: ${others.names.join(', ')}${more}`]
}

function restoreText(
  { topics, formerCluster, lastSeenMs }: RestoreReport,
  { dryRun, missing }: { readonly dryRun: boolean; readonly missing: readonly string[] }
): string {
  const those = (wanted: RecoveredTopic['outcome']): RecoveredTopic[] =>
    topics.filter(({ outcome }) => outcome === wanted)
  const named = (label: string, some: readonly RecoveredTopic[]): string[] =>
    some.length === 0 ? [] : [printable(`${label}: ${some.map(({ name }) => name).join(', ')}`)]
  const restored = those('restored')
  const seen = lastSeenMs === null ? '' : `, which was last seen at ${time(lastSeenMs)}`
  const what =
    count(restored.length, 'topic') + (formerCluster === null ? '' : ` of the cluster ${formerCluster}${seen}`)
  const parts = [
    dryRun ? `Would restore ${what}. Nothing was changed.` : `Restored ${what}.`,
    restored.length === 0 ? '' : partitionsTable(restored),
    [
      ...restored.flatMap(remarkLines),
      ...named('Here already', those('exists')),
      ...named('Deleted before, and left to `gregor topics undelete`', those('deleted'))
    ].join('\n'),
    [...named('Not restored', those('failed')), ...those('failed').flatMap(remarkLines)].join('\n'),
    missing.length === 0 ? '' : missingText(missing)
  ]
  return parts.filter((part) => part !== '').join('\n\n')
}
