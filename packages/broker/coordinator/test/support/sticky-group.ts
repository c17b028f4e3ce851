import * as fc from 'fast-check'
import { partitionsIn } from '../../src/group/consumer/assignment.ts'
import type { StickyInput, StickyMember } from '../../src/group/streams/assignors/model.ts'
import { assignSticky } from '../../src/group/streams/assignors/sticky.ts'
import { NO_TASKS, type TaskOffsets, type Tasks, taskSetOf } from '../../src/group/streams/assignors/tasks.ts'

/** Tasks are written as `subtopology_partition`. */
type TaskNames = Partial<Record<keyof Tasks, readonly string[]>>

function parse(name: string): { subtopologyId: string; partition: number } {
  const [subtopologyId, partition] = name.split('_')
  return { subtopologyId: subtopologyId!, partition: Number(partition) }
}

const setOf = (names: readonly string[] = []) =>
  taskSetOf(names.map(parse).map(({ subtopologyId, partition }) => ({ subtopologyId, partitions: [partition] })))

export const namesOf = (tasks: Tasks['active']): string[] => Array.from(partitionsIn(tasks), (task) => task.join('_'))

export const offsetsOf = (offsets: Readonly<Record<string, number>>): TaskOffsets =>
  Object.entries(offsets).map(([name, offset]) => ({ ...parse(name), offset }))

/**
 * The member's process id is the first letter of its member id. The member is still running its previous active tasks.
 */
export function member(memberId: string, had: TaskNames = {}, fields: Partial<StickyMember> = {}): StickyMember {
  const previous = { active: setOf(had.active), standby: setOf(had.standby), warmup: setOf(had.warmup) }
  const defaults = { processId: memberId[0]!, tags: [], running: previous.active, offsets: [], endOffsets: [] }
  return { memberId, previous, ...defaults, ...fields }
}

/** A group with one stateful subtopology, whose id is 0. */
export const groupOf = (
  taskCount: number,
  members: StickyMember[],
  fields: Partial<StickyInput> = {}
): StickyInput => ({
  members,
  subtopologies: new Map([['0', { taskCount, stateful: true }]]),
  standbyReplicas: 0,
  rackAwareTags: [],
  ...fields
})

/** Returns the group as it is after the assignor has run and every member has reached its new target assignment. */
export function reconciled(input: StickyInput): StickyInput {
  const { assignments } = assignSticky(input)
  const members = input.members.map((one) => {
    const previous = assignments.get(one.memberId)!
    return { ...one, previous, running: previous.active }
  })
  return { ...input, members }
}

/** The tasks that each member holds in one role. */
export const held = ({ members }: StickyInput, role: keyof Tasks): Record<string, string[]> =>
  Object.fromEntries(members.map(({ memberId, previous }) => [memberId, namesOf(previous[role])]))

/** The members that hold each task in any of the roles. */
export function holders({ members }: StickyInput, ...roles: (keyof Tasks)[]): Map<string, StickyMember[]> {
  const byTask = new Map<string, StickyMember[]>()
  for (const one of members) {
    for (const name of roles.flatMap((role) => namesOf(one.previous[role]))) {
      byTask.set(name, [...(byTask.get(name) ?? []), one])
    }
  }
  return byTask
}

/** Generates groups that were fully reconciled before some members left and others joined. */
const changedGroups: fc.Arbitrary<StickyInput> = fc
  .record({
    threads: fc.array(fc.tuple(fc.nat(7), fc.constantFrom('stays', 'stays', 'leaves', 'joins')), {
      maxLength: 16,
      size: 'max'
    }),
    sizes: fc.array(fc.record({ taskCount: fc.integer({ min: 1, max: 20 }), stateful: fc.boolean() }), {
      minLength: 1,
      maxLength: 4
    }),
    standbyReplicas: fc.nat(2),
    rackAwareTags: fc.subarray(['zone', 'cluster'])
  })
  .map(({ threads, sizes, ...settings }) => {
    const create = (...fates: string[]): StickyMember[] =>
      [[0, 'stays'] as const, ...threads].flatMap(([process, fate], index) => {
        const tags = [
          { key: 'zone', value: `zone-${process % 3}` },
          { key: 'cluster', value: `cluster-${process % 2}` }
        ]
        const fields = { processId: `process-${process}`, tags, previous: NO_TASKS }
        return fates.includes(fate) ? [member(`member-${index}`, {}, fields)] : []
      })
    const subtopologies = new Map(sizes.map((size, index) => [String(index), size]))
    const before = reconciled({ ...settings, subtopologies, members: create('stays', 'leaves') })
    const staying = new Set(create('stays').map(({ memberId }) => memberId))
    return {
      ...before,
      members: [...before.members.filter(({ memberId }) => staying.has(memberId)), ...create('joins')]
    }
  })

export const forChangedGroups = (check: (group: StickyInput) => void): void =>
  fc.assert(fc.property(changedGroups, check), { seed: 1071, numRuns: Number(process.env['GREGOR_RUNS'] ?? 60) })
