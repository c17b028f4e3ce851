import type { HttpNode } from '@gregor/http'
import type { SinkState } from '@gregor/kafka-api'

/** Connects the group APIs to the job definitions. The job code is not loaded until a connector's group is changed. */
export const sinkState =
  (http: () => Promise<HttpNode>): SinkState =>
  async (name) => {
    const [node, { currentJob }] = await Promise.all([http(), import('@gregor/jobs')])
    const job = await currentJob(node, name)
    if (job?.connector?.type !== 'sink') return 'absent'
    return job.target === 'running' ? 'running' : 'idle'
  }
