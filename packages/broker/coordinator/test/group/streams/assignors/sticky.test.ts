import { describe, expect, test } from '@jest/globals'
import type { StickyInput, StickyMember } from '../../../../src/group/streams/assignors/model.ts'
import { assignSticky } from '../../../../src/group/streams/assignors/sticky.ts'
import {
  forChangedGroups,
  groupOf,
  held,
  holders,
  member,
  namesOf,
  offsetsOf,
  reconciled
} from '../../../support/sticky-group.ts'

const activeOf = (input: StickyInput): Record<string, string[]> => held(reconciled(input), 'active')
const inZone = (value: string): Partial<StickyMember> => ({ tags: [{ key: 'zone', value }] })

describe('active tasks', () => {
  test('go to the least loaded thread of the least loaded process', () => {
    const members = ['a1', 'a2', 'b1', 'b2'].map((id) => member(id))
    expect(activeOf(groupOf(2, members))).toEqual({ a1: ['0_0'], a2: [], b1: ['0_1'], b2: [] })
  })

  test('are taken from every subtopology when a new member joins', () => {
    const subtopologies = new Map(['0', '1'].map((id) => [id, { taskCount: 2, stateful: true }]))
    const members = [member('a', { active: ['0_0', '0_1', '1_0', '1_1'] }), member('b')]
    expect(activeOf(groupOf(0, members, { subtopologies }))).toEqual({ a: ['0_0', '1_0'], b: ['0_1', '1_1'] })
  })

  test('go to the member with the standby when their owner has left', () => {
    const members = [member('a', { standby: ['0_1'] }), member('b', { standby: ['0_0'] })]
    expect(activeOf(groupOf(2, members))).toEqual({ a: ['0_1'], b: ['0_0'] })
  })

  test('stay in their process when it starts another thread', () => {
    const members = [member('a'), member('z1', { active: ['0_0', '0_1'] }), member('z2')]
    expect(activeOf(groupOf(2, members))).toEqual({ a: [], z1: ['0_0'], z2: ['0_1'] })
  })

  test('return to the process with the most recent state after a restart (kafka#22783)', () => {
    const onDisk = (offsets: Record<string, number>) => ({ offsets: offsetsOf(offsets) })
    const members = [
      member('a', {}, onDisk({ '0_0': 5, '0_1': 2 ** 63, '0_2': 90 })),
      member('b', {}, onDisk({ '0_0': 70, '0_1': 5, '9_9': 1 })),
      member('c', {}, onDisk({ '0_1': 80, '0_2': 5, '0_7': 1 }))
    ]
    const restarted = reconciled(groupOf(3, members, { standbyReplicas: 1 }))
    expect(held(restarted, 'active')).toEqual({ a: ['0_2'], b: ['0_0'], c: ['0_1'] })
    expect(held(restarted, 'standby')).toEqual({ a: ['0_0'], b: ['0_1'], c: ['0_2'] })
  })

  test('are dropped if they no longer exist', () => {
    expect(activeOf(groupOf(1, [member('a', { active: ['0_0', '0_1', '5_0'] })]))).toEqual({ a: ['0_0'] })
  })
})

describe('standby tasks', () => {
  test('stay unassigned and are counted as missing if there are too few processes', () => {
    const input = groupOf(4, [member('a1'), member('a2'), member('b1')], { standbyReplicas: 2 })
    expect(assignSticky(input).missingStandbys).toBe(4)
  })

  test('stay on the second of two previous standby members if the first becomes the active owner (kafka#23096)', () => {
    const members = [member('a', { standby: ['0_0'] }), member('b'), member('c', { standby: ['0_0'] })]
    expect(held(reconciled(groupOf(1, members, { standbyReplicas: 1 })), 'standby')).toEqual({
      a: [],
      b: [],
      c: ['0_0']
    })
  })

  test('move to another zone when one becomes available, but not to a process without the tag', () => {
    const members = [
      member('a', { active: ['0_0'] }, inZone('east')),
      member('b', { standby: ['0_0'] }, inZone('east')),
      member('c'),
      member('d', {}, inZone('west'))
    ]
    const group = reconciled(groupOf(1, members, { standbyReplicas: 1, rackAwareTags: ['zone'] }))
    expect(held(group, 'standby')).toEqual({ a: [], b: [], c: [], d: ['0_0'] })
  })
})

describe('after any change of members', () => {
  test('every task has one owner, and its standbys are in other processes', () => {
    forChangedGroups((group) => {
      const after = reconciled(group)
      const [owners, copies] = [holders(after, 'active'), holders(after, 'active', 'standby')]
      const processCount = new Set(group.members.map(({ processId }) => processId)).size
      const found: number[][] = []
      const expected: number[][] = []
      for (const [id, { taskCount, stateful }] of group.subtopologies) {
        const wanted = stateful ? Math.min(processCount, group.standbyReplicas + 1) : 1
        for (let partition = 0; partition < taskCount; partition++) {
          const processes = copies.get(`${id}_${partition}`)!.map(({ processId }) => processId)
          found.push([owners.get(`${id}_${partition}`)!.length, processes.length, new Set(processes).size])
          expected.push([1, wanted, wanted])
        }
      }
      expect(found).toEqual(expected)
    })
  })

  test('active tasks are balanced, and no member both loses and gains a task', () => {
    forChangedGroups((group) => {
      const after = activeOf(group)
      const counts = Object.values(after).map(({ length }) => length)
      expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1)
      for (const { memberId, previous } of group.members) {
        const before = namesOf(previous.active)
        const kept = before.filter((name) => after[memberId]!.includes(name))
        expect(kept.length).toBe(Math.min(before.length, after[memberId]!.length))
      }
    })
  })

  test('the copies of a task cover as many zones as possible', () => {
    forChangedGroups((group) => {
      const zones = (members: readonly StickyMember[]): number =>
        new Set(members.map(({ tags }) => tags[0]!.value)).size
      const after = reconciled({ ...group, rackAwareTags: ['zone', 'cluster'] })
      const copies = [...holders(after, 'active', 'standby').values()]
      expect(copies.map(zones)).toEqual(copies.map(({ length }) => Math.min(length, zones(group.members))))
    })
  })

  test('the result does not depend on the order of the input, and a second run changes nothing', () => {
    forChangedGroups((group) => {
      const { assignments } = assignSticky(group)
      const subtopologies = new Map([...group.subtopologies].toReversed())
      expect(assignSticky({ ...group, subtopologies, members: group.members.toReversed() }).assignments).toEqual(
        assignments
      )
      expect(assignSticky(reconciled(group)).assignments).toEqual(assignments)
    })
  })
})

test('1,000 tasks with two standbys each are spread evenly over 100 members, and adding a member moves only the tasks that it needs', () => {
  const create = (index: number): StickyMember =>
    member(`member-${index}`, {}, { processId: `process-${index >> 2}`, ...inZone(`zone-${(index >> 2) % 5}`) })
  const members = Array.from({ length: 100 }, (_, index) => create(index))
  const before = reconciled(groupOf(1000, members, { standbyReplicas: 2, rackAwareTags: ['zone'] }))
  const loads = Object.values(held(before, 'standby')).map(({ length }) => length)
  expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(2)

  const had = holders(before, 'active', 'standby')
  const after = reconciled({ ...before, members: [...before.members, create(100)] })
  const restored = [...holders(after, 'active', 'standby')].flatMap(([name, copies]) =>
    copies.filter((copy) => !had.get(name)!.some(({ processId }) => processId === copy.processId))
  )
  expect(restored.length).toBeLessThan(60)
})
