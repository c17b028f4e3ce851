import { describe, expect, test } from '@jest/globals'
import type { StickyInput, StickyMember } from '../../../../src/group/streams/assignors/model.ts'
import { isHandoverDue } from '../../../../src/group/streams/assignors/warmups.ts'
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

const warmups = { replicas: 1, acceptableLag: 100 }
const next = (taskCount: number, members: StickyMember[], fields: Partial<StickyInput> = {}): StickyInput =>
  reconciled(groupOf(taskCount, members, { warmups, ...fields }))

const behindBy = (lag: number, ...names: string[]) => ({
  offsets: offsetsOf(Object.fromEntries(names.map((name) => [name, 1000 - lag]))),
  endOffsets: offsetsOf(Object.fromEntries(names.map((name) => [name, 1000])))
})

const runsAll = member('a', { active: ['0_0', '0_1', '0_2', '0_3'] })
const runsTwo = member('a', { active: ['0_0', '0_1'] })

describe('warm-up tasks', () => {
  test('are limited in number, and tasks that wait to move keep running on their old owners', () => {
    const group = next(4, [runsAll, member('b')])
    expect(held(group, 'active')).toEqual({ a: ['0_0', '0_1', '0_2', '0_3'], b: [] })
    expect(held(group, 'warmup')).toEqual({ a: [], b: ['0_2'] })
  })

  test('become active once their lag is acceptable, which lets the next task start warming up', () => {
    const withLag = (lag: number) => next(4, [runsAll, member('b', { warmup: ['0_2'] }, behindBy(lag, '0_2'))])
    expect(held(withLag(101), 'active')['b']).toEqual([])
    expect([held(withLag(100), 'active')['b'], held(withLag(100), 'warmup')['b']]).toEqual([['0_2'], ['0_3']])
  })

  test('are not thrown away by the next assignment (kafka#23314)', () => {
    const group = next(4, [runsAll, member('b'), member('c', { warmup: ['0_0'] })])
    expect(held(group, 'warmup')).toEqual({ a: [], b: [], c: ['0_0'] })
  })

  test('do not displace the standbys of tasks that are waiting to move', () => {
    const members = [runsAll, member('b', { standby: ['0_0', '0_1', '0_2', '0_3'] }), member('c')]
    const standbys = holders(next(4, members, { standbyReplicas: 1 }), 'standby', 'warmup')
    expect([...standbys.keys()].sort()).toEqual(['0_0', '0_1', '0_2', '0_3'])
  })

  test.each<[string, StickyMember[], Partial<StickyInput>?]>([
    ['moves inside a process', [runsTwo, member('a2')]],
    ['has no owner', [member('a', { active: ['0_0'] }), member('b')]],
    ['is not running yet', [{ ...runsTwo, running: new Map() }, member('b')]],
    ['moves to a member that cannot report its lag', [runsTwo, member('b', {}, { endOffsets: undefined })]],
    ['moves to a standby that has caught up', [runsTwo, member('b', { standby: ['0_1'] }, behindBy(0, '0_1'))]],
    [
      'is already being handed over',
      [
        member('a', { active: ['0_0'] }, { running: runsTwo.previous.active }),
        member('b', { active: ['0_1'] }, { running: new Map() })
      ]
    ],
    ['has no state', [runsTwo, member('b')], { subtopologies: new Map([['0', { taskCount: 2, stateful: false }]]) }],
    ['is in a group that has turned them off', [runsTwo, member('b')], { warmups: { ...warmups, replicas: 0 } }]
  ])('are not used for a task that %s', (_, members, fields = {}) => {
    const group = next(2, members, fields)
    expect(Object.values(held(group, 'active'))).toEqual([['0_0'], ['0_1']])
    expect(holders(group, 'warmup').size).toBe(0)
  })

  test('are ready for a handover only if their lag is known and acceptable, or if the member cannot report lag at all', () => {
    const { warmup } = member('b', { warmup: ['0_1'] }).previous
    const unknown = offsetsOf({ '0_1': 2 ** 63 })
    const reports = [
      behindBy(100, '0_1'),
      { offsets: [], endOffsets: undefined },
      behindBy(101, '0_1'),
      behindBy(0, '0_2'),
      { ...behindBy(0, '0_1'), endOffsets: [] },
      { ...behindBy(0, '0_1'), offsets: unknown },
      { offsets: unknown, endOffsets: unknown }
    ]
    expect(reports.map((one) => isHandoverDue(warmup, one, 100))).toEqual([
      true,
      true,
      false,
      false,
      false,
      false,
      false
    ])
  })

  test('eventually balance any group, and no task ever stops to restore state or has two copies in one process', () => {
    forChangedGroups((changed) => {
      let group: StickyInput = { ...changed, warmups: { ...warmups, replicas: 2 } }
      for (let roundsLeft = 80; ; roundsLeft--) {
        const [owners, warming] = [holders(group, 'active'), holders(group, 'warmup')]
        group = reconciled(group)
        const coldMoves = [...holders(group, 'active')].filter(([name, [owner]]) => {
          const warm = [...(owners.get(name) ?? []), ...(warming.get(name) ?? [])].map(({ processId }) => processId)
          return group.subtopologies.get(name[0]!)!.stateful && owners.has(name) && !warm.includes(owner!.processId)
        })
        const heldTwice = [...holders(group, 'active', 'standby', 'warmup')].filter(
          ([, copies]) => new Set(copies.map(({ processId }) => processId)).size < copies.length
        )
        expect([coldMoves, heldTwice, roundsLeft > 0]).toEqual([[], [], true])
        if (holders(group, 'warmup').size === 0) break
        const members = group.members.map((one) => ({ ...one, ...behindBy(0, ...namesOf(one.previous.warmup)) }))
        group = { ...group, members }
      }
      const counts = Object.values(held(group, 'active')).map(({ length }) => length)
      expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1)
    })
  })
})
