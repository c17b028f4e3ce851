import type { InputOf, Session } from '@gregor/admin'
import { restoreCluster } from '@gregor/admin/recovery'
import { count, printable, time } from '@gregor/base/format'
import type { RecoveredTopic, RestoreReport } from '@gregor/tier'
import { missingOffsets, missingTail, missingText, partitionsTable, remarkLines } from './recovered-text.ts'
import type { Report } from '../../report.ts'

type RestoreOptions = Omit<InputOf<typeof restoreCluster>, 'topics'>

/** A notice is printed after this delay. */
const NOTICE_AFTER_MS = 3000

export async function restore(session: Session, topics: readonly string[], options: RestoreOptions): Promise<Report> {
  const finished = new AbortController()
  void explainWait(session, options, finished.signal)
  const report = await restoreCluster.run(session, { ...options, topics }).finally(() => finished.abort())
  const dryRun = options.dryRun === true
  const missing = missingOf(report)
  return {
    json: { ...report, dryRun, missing },
    text: restoreText(report, { dryRun, missing }),
    healthy: report.topics.every(({ outcome }) => outcome !== 'failed')
  }
}

async function explainWait({ pause, remark }: Session, options: RestoreOptions, finished: AbortSignal): Promise<void> {
  await pause(NOTICE_AFTER_MS, finished)
  if (finished.aborted) return
  const watches =
    options.dryRun || options.force
      ? ''
      : ' It waits up to 70 seconds to check whether the former cluster is still writing to the bucket.'
  remark(`A broker is reading the bucket.${watches}`)
}

function missingOf({ topics, otherTopics }: RestoreReport): string[] {
  if (topics.every(({ outcome }) => outcome !== 'restored')) return []
  return [
    missingTail,
    ...otherTopicsText(otherTopics),
    missingOffsets,
    'users, ACLs, quotas, schemas and broker configs'
  ]
}

function otherTopicsText(others: RestoreReport['otherTopics']): string[] {
  const what = 'topics that were not tiered, with any parts of restored transactions in them'
  if (others === null) return [what]
  const more = others.count > others.names.length ? ` and ${others.count - others.names.length} more` : ''
  return others.count === 0 ? [] : [`${what}: ${others.names.join(', ')}${more}`]
}

function restoreText(
  { topics, formerCluster, lastSeenMs }: RestoreReport,
  { dryRun, missing }: { readonly dryRun: boolean; readonly missing: readonly string[] }
): string {
  const withOutcome = (wanted: RecoveredTopic['outcome']): RecoveredTopic[] =>
    topics.filter(({ outcome }) => outcome === wanted)
  const named = (label: string, some: readonly RecoveredTopic[]): string[] =>
    some.length === 0 ? [] : [printable(`${label}: ${some.map(({ name }) => name).join(', ')}`)]
  const restored = withOutcome('restored')
  const seen = lastSeenMs === null ? '' : `, which was last seen at ${time(lastSeenMs)}`
  const what =
    count(restored.length, 'topic') + (formerCluster === null ? '' : ` of the cluster ${formerCluster}${seen}`)
  const parts = [
    dryRun ? `Would restore ${what}. Nothing was changed.` : `Restored ${what}.`,
    restored.length === 0 ? '' : partitionsTable(restored),
    [
      ...restored.flatMap(remarkLines),
      ...named('Already present', withOutcome('exists')),
      ...named('Deleted earlier (restore with `gregor topics undelete`)', withOutcome('deleted'))
    ].join('\n'),
    [...named('Not restored', withOutcome('failed')), ...withOutcome('failed').flatMap(remarkLines)].join('\n'),
    missing.length === 0 ? '' : missingText(missing)
  ]
  return parts.filter((part) => part !== '').join('\n\n')
}
