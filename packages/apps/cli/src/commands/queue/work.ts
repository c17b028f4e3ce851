import type { Session } from '@gregor/admin'
import { shareOffsets } from '@gregor/admin/groups'
import {
  beginAtEarliest,
  deadLetterFault,
  deadLetterTopicIn,
  deadLetterTopicKey,
  partitionsOfQueue,
  priorityKey,
  type Queue,
  queueArguments,
  queueKeys,
  queueOf,
  type Settings,
  settingsOf
} from '@gregor/admin/queues'
import { count } from '@gregor/base/format'
import { keepsEveryLock } from '@gregor/config'
import { ifAllowed, retry, ShareConsumer, unlessFailed } from '@gregor/client'
import type { Program } from './program.ts'
import { type Tally, Worker, type WorkerOptions } from './worker.ts'
import type { Report } from '../../report.ts'

export interface WorkOptions extends WorkerOptions {
  readonly group?: string
  readonly json?: boolean
}

/** Failed messages do not affect the exit code. Standard output is reserved for the command. */
export async function work(
  session: Session,
  { topics, program }: { readonly topics: readonly string[]; readonly program: Program },
  options: WorkOptions
): Promise<Report | void> {
  const queue = queueOf(topics, options.group)
  for (const topic of topics) await partitionsOfQueue(session.cluster, topic)
  await retry(session, () => beginAtEarliest(session, queue))
  const settings = await ifAllowed(settingsOf(session.cluster, { kind: 'group', name: queue.group }))
  if (settings !== undefined) await warnOfLosses(session, queue, settings, options)
  else if (topics.length > 1)
    session.remark(
      `this user may not describe the configs of group ${queue.group}, so ${priorityKey} applies only within each broker`
    )
  const priority = settings?.get(priorityKey)?.value?.match(/[^\s,]+/g) ?? []
  const ordering = settings?.get('share.ordering')?.value
  // Always wait for a new leader, because the group config may be unreadable or may change while the worker runs.
  const keepsLocks = settings === undefined || keepsLocksIn(settings)
  const newLeaderWaitMs = () => (ordering === 'none' && !keepsLocks ? 2000 : 30_000)
  const consumer = new ShareConsumer(session, { ...queue, newLeaderWaitMs, keepsEveryLock: () => true })
  const allowsRenewals = settings?.get('share.renew.acknowledge.enable')?.value === 'true'
  const parts = { ...queue, priority, ordersByKey: ordering === 'key', allowsRenewals, consumer, program }
  const worker = new Worker(session, { ...parts, isEmpty: () => isEmpty(session, queue) }, options)
  try {
    await consumer.join()
    if (options.quiet !== true)
      session.remark(`processing messages from ${topics.join(', ')} in group ${queue.group}; press Ctrl-C to stop`)
    await worker.run()
  } finally {
    await consumer.close()
  }
  const text = tallyText(worker.tally)
  if (options.json === true) return { json: { ...queue, ...worker.tally }, text }
  if (options.quiet !== true) session.remark(text)
}

const keepsLocksIn = (settings: Settings): boolean =>
  keepsEveryLock({
    [queueKeys.tries]: Number(settings.get(queueKeys.tries)?.value),
    [queueKeys.lockMs]: Number(settings.get(queueKeys.lockMs)?.value)
  })

/** Prints a warning at startup if the group is configured to discard permanently failed messages. */
async function warnOfLosses(
  { cluster, remark }: Session,
  queue: Queue,
  settings: Settings,
  { quiet }: WorkOptions
): Promise<void> {
  const { group } = queue
  const topic = deadLetterTopicIn(settings)
  const fault = topic === undefined ? undefined : await ifAllowed(deadLetterFault(cluster, group, topic))
  if (fault !== undefined) remark(`${fault.what}; ${fault.todo}`)
  if (settings.get(deadLetterTopicKey)?.source === 'default' && quiet !== true)
    remark(
      `group ${group} discards messages that fail permanently; run \`gregor queue setup ${queueArguments(queue)}\` to keep them as dead letters`
    )
}

/** Whether the group has finished processing all records in the topics. Returns false if this cannot be determined. */
async function isEmpty({ cluster, pause }: Session, { group, topics }: Queue): Promise<boolean> {
  const reading = cluster.coordinator(group, pause).then((coordinator) => shareOffsets(coordinator, group))
  const own = (await unlessFailed(reading))?.filter(({ topic }) => topics.includes(topic)) ?? []
  return own.length > 0 && own.every(({ lag }) => lag === 0)
}

function tallyText({ accepted, released, rejected, unconfirmed }: Tally): string {
  const tries = count(accepted + released + rejected + unconfirmed, 'try', 'tries')
  return `${tries}: ${accepted} accepted, ${released} released, ${rejected} rejected${unconfirmed > 0 ? `, ${unconfirmed} not confirmed` : ''}`
}
