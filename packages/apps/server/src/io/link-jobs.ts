import { KafkaError } from '@gregor/client'
import { type Caller, HttpError, type HttpNode } from '@gregor/http'
import type { JobCopies } from '@gregor/jobs'
import type { LinkPorts } from '@gregor/link'
import { hasJobs } from '@gregor/metadata'
import { jobKinds } from '../services/job-kinds.ts'

/** Gives links access to this cluster's jobs. The code for jobs is loaded only if there are any, or a link brings one. */
export function linkJobs(image: LinkPorts['image'], http: () => Promise<HttpNode>): NonNullable<LinkPorts['jobs']> {
  async function using<Value>(work: (copies: JobCopies) => Promise<Value>): Promise<Value> {
    const [node, { JobCopies }] = await Promise.all([http(), import('@gregor/jobs')])
    return work(new JobCopies(node, jobKinds)).catch((cause: unknown) => {
      throw cause instanceof HttpError
        ? new KafkaError(cause.message, { cause, retriable: cause.status === 503 })
        : cause
    })
  }

  return {
    // The node makes its calls with a `Caller`, of which links know only a part.
    offer: async (caller, by) => (hasJobs(image) ? using((copies) => copies.offer(caller as Caller, by)) : undefined),
    halt: (names, by, isHalted, caller) =>
      using((copies) => copies.halt(names, by, isHalted, caller as Caller | undefined)),
    list: async () => (hasJobs(image) ? using((copies) => copies.list()) : []),
    prepare: () => using((copies) => copies.prepare()),
    store: (job) => using((copies) => copies.store(job)),
    remove: (name) => using((copies) => copies.remove(name)),
    removeState: (topic) => using((copies) => copies.removeState(topic))
  }
}
