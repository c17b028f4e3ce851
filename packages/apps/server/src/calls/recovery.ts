import type { InputOf } from '@gregor/admin'
import { listDeletedTopics, restoreCluster, undeleteTopic } from '@gregor/admin/recovery'
import { ControllerUnavailableError } from '@gregor/controller'
import { HttpError, permissions } from '@gregor/http'
import { nodeCall } from '@gregor/runtime/calls'
import type { Wiring } from '../http/wiring.ts'
import type { NodeTier } from '../node/services/node-tier.ts'
import type { Calls } from './table.ts'

export const calls = (wiring: Wiring): Calls => [
  nodeCall({
    ...listDeletedTopics,
    run({ caller }) {
      const deleted = recoveryOf(wiring).deletedTopics()
      return { topics: deleted.filter(({ name }) => caller.may(permissions.topic.describe, name)) }
    }
  }),
  nodeCall({
    ...undeleteTopic,
    async run({ caller }, { nameOrId, ...options }) {
      const recovery = recoveryOf(wiring)
      const deleted = recovery.deletedTopics().find(({ name, topicId }) => name === nameOrId || topicId === nameOrId)
      const name = deleted?.name ?? nameOrId
      if (!caller.may(permissions.cluster.create)) caller.require(permissions.topic.create, name)
      const topic = deleted && (await recovery.undelete(deleted, optionsOf(options)).catch(explain))
      if (topic === undefined) {
        throw new HttpError(
          404,
          `There is no deleted topic ${nameOrId} that can be restored. Only tiered topics can be restored, and only until gregor.tier.undelete.ms has passed. Run \`gregor topics undelete\` to list them.`
        )
      }
      if (topic.outcome === 'failed')
        throw new HttpError(409, `topic ${name} was not restored. ${topic.remarks.join(' ')}`)
      if (topic.outcome === 'restored' && !options.dryRun)
        caller.changed({ operation: 'Undelete', resource: `topic ${name}` })
      return topic
    }
  }),
  nodeCall({
    ...restoreCluster,
    async run({ caller }, input) {
      const { topics = [], force = false } = input
      const report = await recoveryOf(wiring)
        .restore({ ...optionsOf(input), from: input.from, topics, force })
        .catch(explain)
      if (!input.dryRun) caller.changed({ operation: 'Restore', resource: 'cluster', details: JSON.stringify(input) })
      return report
    }
  })
]

function optionsOf({
  dryRun = false,
  acceptLoss = false,
  keepPartialTransactions = false
}: Omit<InputOf<typeof undeleteTopic>, 'nameOrId'>) {
  return { dryRun, acceptLoss, keepPartialTransactions }
}

function recoveryOf(wiring: Wiring): NodeTier['recovery'] {
  const { tier } = wiring.running()
  if (tier !== undefined) return tier.recovery
  throw new HttpError(
    409,
    'This broker has no bucket, and only tiered topics can be restored. It needs remote.log.storage.system.enable=true, gregor.tier.bucket and gregor.tier.endpoint.'
  )
}

/** Compares errors by name, so that a broker without a bucket does not load the tiered storage code. */
function explain(error: Error): never {
  if (error.name === 'RestoreRefusedError') throw new HttpError(409, error.message)
  if (error.name === 'DamagedObjectError') throw new HttpError(409, `In the bucket, ${error.message}.`)
  if (error.name !== 'BucketError' && !(error instanceof ControllerUnavailableError)) throw error
  throw new HttpError(503, `The operation did not finish, and is safe to retry: ${error.message}`)
}
