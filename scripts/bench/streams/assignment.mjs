import { assignSticky } from '../../../packages/broker/coordinator/dist/group/streams/assignors/sticky.js'
import { NO_TASKS } from '../../../packages/broker/coordinator/dist/group/streams/assignors/tasks.js'
import { rounded } from '../measured.mjs'
import { median } from '../moved.mjs'

const MEMBERS = 100
const ROUNDS = 20
const subtopologies = new Map(
  Array.from({ length: 10 }, (_, index) => [String(index), { taskCount: 100, stateful: true }])
)

/**
 * Times the assignment of 1,000 tasks with two standbys each, in three zones. The assignor is synchronous, so it blocks
 * the event loop for that time. The first call runs before the JIT compiler has warmed up.
 */
export function assignmentTimes() {
  let assignments = new Map()
  const times = Array.from({ length: ROUNDS }, (_, round) => {
    // In each round, a new member replaces the oldest one.
    const members = Array.from({ length: MEMBERS }, (_, index) => round + index).map((id) => ({
      memberId: `member-${id}`,
      processId: `process-${id}`,
      tags: [{ key: 'zone', value: String(id % 3) }],
      previous: assignments.get(`member-${id}`) ?? NO_TASKS,
      offsets: []
    }))
    const startMs = performance.now()
    assignments = assignSticky({ members, subtopologies, standbyReplicas: 2, rackAwareTags: ['zone'] }).assignments
    return performance.now() - startMs
  })
  const [first, middle, longest] = [times[0], median(times), Math.max(...times)].map((ms) => rounded(ms))
  return `Assigning 1,000 tasks to ${MEMBERS} members: first ${first} ms, median ${middle} ms, longest ${longest} ms`
}
