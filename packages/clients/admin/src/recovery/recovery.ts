import { callAdminPort } from '../admin-port.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'

/** The broker routes that are used to recover topics. The caller needs no credentials for the bucket. */
export const deletedPath = '/tier/deleted'
export const undeletePath = '/tier/undelete'
export const restorePath = '/tier/restore'

/** The broker may have to list millions of objects. */
const RECOVERY_TIMEOUT_MS = 3_600_000

export const recoveryFields = {
  dryRun: s.optional(s.boolean('Only report what would be restored.')),
  acceptLoss: s.optional(s.boolean('If objects are missing from the bucket, discard the records before the gap.')),
  keepPartialTransactions: s.optional(
    s.boolean('Keep transactions committed even if the bucket may lack some of their records.')
  )
}

export const recoveredTopic = s.object({
  name: s.string(),
  topicId: s.string(),
  outcome: s.oneOf(
    ['restored', 'exists', 'deleted', 'failed'],
    'In a dry run, the value "restored" means that the topic can be restored.'
  ),
  remarks: s.array(s.string(), 'Differences from the original topic, or the reason for the failure.'),
  partitions: s.array(
    s.object({
      partition: s.integer(),
      startOffset: s.integer(),
      endOffset: s.integer('The offset of the next record.'),
      bytes: s.integer(),
      newestMs: s.nullable(s.number('The largest record timestamp in the last object.')),
      gaps: s.array(
        s.object({ startOffset: s.integer(), endOffset: s.integer() }),
        'The offset ranges that are missing from the bucket.'
      )
    })
  )
})

interface RecoveryQuery extends s.ObjectOf<typeof recoveryFields> {
  readonly topics?: readonly string[] | undefined
  readonly from?: string
  readonly force?: boolean | undefined
}

export async function callRecovery<Body>(session: Session, path: string, input: RecoveryQuery): Promise<Body> {
  const { topics = [], from, dryRun, acceptLoss, keepPartialTransactions, force } = input
  const flags = {
    'dry-run': dryRun,
    'accept-loss': acceptLoss,
    'keep-partial-transactions': keepPartialTransactions,
    force
  }
  const query = new URLSearchParams(topics.map((name): [string, string] => ['topic', name]))
  if (from !== undefined) query.set('from', from)
  for (const [flag, isSet] of Object.entries(flags)) if (isSet === true) query.set(flag, 'true')
  // The port may belong to another cluster on the same host.
  query.set('cluster', (await session.cluster.metadata([])).clusterId ?? '')
  const change = path === deletedPath ? {} : ({ method: 'POST', timeoutMs: RECOVERY_TIMEOUT_MS } as const)
  return (await callAdminPort<Body>(session, { runsOn: 'any broker', url: `${path}?${query.toString()}`, ...change }))
    .body
}
