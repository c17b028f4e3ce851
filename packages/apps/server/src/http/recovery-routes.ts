import { deletedPath, restorePath, undeletePath } from '@gregor/admin/recovery'
import { ControllerUnavailableError } from '@gregor/controller'
import { HttpError, type HttpRequest, json, permissions, type Route } from '@gregor/http'
import type { RecoveredTopic, RecoveryOptions } from '@gregor/tier'
import type { NodeTier } from '../node/services/node-tier.ts'
import { requireCluster } from './require-cluster.ts'
import type { Wiring } from './wiring.ts'

type Recovery = NodeTier['recovery']

export const routes = (wiring: Wiring): readonly Route[] => [
  {
    method: 'GET',
    path: deletedPath,
    doc: 'Lists the deleted topics that can be restored from the bucket.',
    permission: 'Describe on each topic',
    handle: (request) => {
      const deleted = recoveryOf(wiring, request).deletedTopics()
      return json({ topics: deleted.filter(({ name }) => request.caller.may(permissions.topic.describe, name)) })
    }
  },
  {
    method: 'POST',
    path: undeletePath,
    doc: 'Restores the deleted topic given by `?topic=NAME`, as `gregor topics undelete` does. Also accepts the parameters `dry-run`, `accept-loss` and `keep-partial-transactions`.',
    permission: 'Create on the topic or the cluster',
    handle: async (request) => json(await undelete(request, recoveryOf(wiring, request)).catch(explain))
  },
  {
    method: 'POST',
    path: restorePath,
    doc: "Restores a lost cluster's topics from the bucket given by `?from=BUCKET`, as `gregor restore` does. Also accepts the parameters `topic`, `dry-run`, `accept-loss`, `keep-partial-transactions` and `force`.",
    permission: 'Alter and Create on the cluster',
    handle: async (request) => json(await restore(request, recoveryOf(wiring, request)).catch(explain))
  }
]

function recoveryOf(wiring: Wiring, request: HttpRequest): Recovery {
  requireCluster(request)
  const { tier } = wiring.running()
  if (tier !== undefined) return tier.recovery
  throw new HttpError(
    409,
    'This broker has no bucket, and only tiered topics can be restored. It needs remote.log.storage.system.enable=true, gregor.tier.bucket and gregor.tier.endpoint.'
  )
}

async function undelete({ query, caller }: HttpRequest, recovery: Recovery): Promise<RecoveredTopic> {
  const wanted = query.get('topic')
  if (wanted === null) throw new HttpError(400, `No topic was specified. Use ${undeletePath}?topic=NAME`)
  const options = optionsOf(query)
  const deleted = recovery.deletedTopics().find(({ name, topicId }) => name === wanted || topicId === wanted)
  const name = deleted?.name ?? wanted
  if (!caller.may(permissions.cluster.create)) caller.require(permissions.topic.create, name)
  const topic = deleted && (await recovery.undelete(deleted, options))
  if (topic === undefined) {
    throw new HttpError(
      404,
      `There is no deleted topic ${wanted} that can be restored. Only tiered topics can be restored, and only until gregor.tier.undelete.ms has passed. Run \`gregor topics undelete\` to list them.`
    )
  }
  if (topic.outcome === 'restored' && !options.dryRun)
    caller.changed({ operation: 'Undelete', resource: `topic ${name}` })
  return topic
}

async function restore({ query, caller }: HttpRequest, recovery: Recovery): ReturnType<Recovery['restore']> {
  caller.require(permissions.cluster.alter)
  caller.require(permissions.cluster.create)
  const from = query.get('from')
  if (from === null) throw new HttpError(400, `No bucket was specified. Use ${restorePath}?from=s3://NAME/PREFIX`)
  const request = { ...optionsOf(query), from, topics: query.getAll('topic'), force: flag(query, 'force') }
  const report = await recovery.restore(request)
  if (!request.dryRun) caller.changed({ operation: 'Restore', resource: 'cluster', details: query.toString() })
  return report
}

const optionsOf = (query: URLSearchParams): RecoveryOptions => ({
  dryRun: flag(query, 'dry-run'),
  acceptLoss: flag(query, 'accept-loss'),
  keepPartialTransactions: flag(query, 'keep-partial-transactions')
})

function flag(query: URLSearchParams, name: string): boolean {
  const text = query.get(name) ?? 'false'
  if (!['', 'true', 'false'].includes(text)) throw new HttpError(400, `${name} must be true or false.`)
  return text !== 'false'
}

/** Compares errors by name, so that a broker without a bucket does not load the tiered storage code. */
function explain(error: Error): never {
  if (error.name === 'RestoreRefusedError') throw new HttpError(409, error.message)
  if (error.name === 'DamagedObjectError') throw new HttpError(409, `In the bucket, ${error.message}.`)
  if (error.name !== 'BucketError' && !(error instanceof ControllerUnavailableError)) throw error
  throw new HttpError(503, `The operation did not finish, and is safe to retry: ${error.message}`)
}
