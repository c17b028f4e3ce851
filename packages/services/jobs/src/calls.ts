import type { Call } from '@gregor/admin'
import * as s from '@gregor/admin/schema'
import { isTransient } from '@gregor/client'
import { type CallContext, httpErrorOf, type HttpNode, type Part } from '@gregor/http'
import { Unavailable } from '@gregor/runtime'
import { nodeCall } from '@gregor/runtime/calls'
import type { Change } from './core/changes.ts'
import type { LocalStatus } from './core/task-state.ts'
import type { StoredJob } from './job.ts'
import type { Runner } from './runner/runner.ts'
import { storeOf } from './store/job-store.ts'

/** Holds the node's runner once it has started. */
export const runnerSlot: Part<{ runner?: Runner }> = { open: () => ({}) }

function runnerOf(node: HttpNode): Runner {
  const { runner } = node.part(runnerSlot)
  if (runner === undefined) throw new Unavailable(`broker ${node.nodeId} has not started its job runner yet`)
  return runner
}

/** Checks that the node's runner has started, and that it can read the latest definitions. */
export async function checkRunner(node: HttpNode): Promise<'ready' | 'starting' | 'unavailable'> {
  if (node.part(runnerSlot).runner === undefined) return 'starting'
  return storeOf(node)
    .current()
    .then(
      () => 'ready',
      () => 'unavailable'
    )
}

/** The calling broker has already checked its client's permissions. */
const common = { runsOn: 'named broker', permission: 'brokers', timeoutMs: 8000 } as const

export const commitChange = nodeCall({
  ...common,
  name: 'jobs.commit',
  input: s.object({ broker: s.integer(), change: s.opaque<Change>() }),
  result: s.opaque<StoredJob | null>(),
  run: ({ node }: CallContext, { change }) => storeOf(node).commit(change)
})

/** Returns the revision that is in effect. */
export const settleJob = nodeCall({
  ...common,
  name: 'jobs.settle',
  input: s.object({ broker: s.integer(), name: s.string() }),
  result: s.nullable(s.string()),
  run: ({ node }: CallContext, { name }) => runnerOf(node).settle(name)
})

export const localStatuses = nodeCall({
  ...common,
  name: 'jobs.statuses',
  timeoutMs: 3000,
  input: s.object({ broker: s.integer(), names: s.array(s.string()) }),
  result: s.array(s.opaque<LocalStatus | null>()),
  run: ({ node }: CallContext, { names }) => runnerOf(node).statuses(names)
})

export const jobCalls = [commitChange, settleJob, localStatuses]

/** Fails with `Unavailable` if the call should be repeated, possibly with another broker. */
export async function callBroker<Input extends { readonly broker: number }, Result>(
  { self }: HttpNode,
  call: Call<Input, Result>,
  input: NoInfer<Input>
): Promise<Result> {
  if (input.broker < 0) throw new Unavailable('its partition has no leader')
  return self.call(call, input).catch((error: unknown) => {
    throw isTransient(error) ? new Unavailable(error.message) : httpErrorOf(error)
  })
}
