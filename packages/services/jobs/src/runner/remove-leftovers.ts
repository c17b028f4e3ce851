import { hasJobs, jobNameOf } from '@gregor/metadata'
import { stateTopicOf } from '../core/names.ts'
import type { JobStore } from '../store/job-store.ts'
import type { RunnerPorts } from './ports.ts'

/** Removes the cache directories and state topics of jobs that no longer exist. */
export async function removeLeftovers(
  store: Pick<JobStore, 'current' | 'leaders'>,
  { node, directories, resources }: RunnerPorts,
  idsInUse: () => readonly string[]
): Promise<void> {
  const { image } = node.metadata
  // Directories and topics are listed before the definitions are read, so that those of a new job are never mistaken
  // for leftovers.
  const ids = await directories.list()
  const topics = store.leaders[0] === node.nodeId ? Array.from(image.topics.values(), ({ name }) => name) : []
  const { jobs, unreadable } = await store.current()
  if (unreadable.size > 0) return
  const keptIds = new Set([...Array.from(jobs.values(), ({ id }) => id), ...idsInUse()])
  const keptTopics = new Set(Array.from(jobs.values(), stateTopicOf))
  const deletesTopics = hasJobs(image)
  for (const id of ids) if (!keptIds.has(id)) await directories.remove(id)
  for (const topic of deletesTopics ? topics : []) {
    if (jobNameOf(topic) !== undefined && !keptTopics.has(topic)) await resources.deleteTopic(topic)
  }
}
