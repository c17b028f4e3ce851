import { BrokerId } from '@gregor/base'
import type { QuorumMember } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import { votersOnly } from 'raft-ts'
import {
  nextAddVoterStep,
  nextJoinStep,
  nextRemoveVoterStep,
  removalProblem,
  type MembershipStep,
  type QuorumView
} from '../../../src/core/quorum/membership.ts'

const id = BrokerId

function member(nodeId: number, directoryId: string, voter = true): QuorumMember {
  return { nodeId: id(nodeId), directoryId, host: 'host', port: 9000 + nodeId, voter }
}

interface World {
  voters: number[]
  learners: number[]
  members: QuorumMember[]
}

function view({ voters, learners, members }: World): QuorumView {
  const conf = { ...votersOnly(voters), learners }
  return { leaderId: id(1), conf, members: new Map(members.map((known) => [known.nodeId, known])) }
}

const three = (): World => ({
  voters: [1, 2, 3],
  learners: [],
  members: [member(1, 'a'), member(2, 'b'), member(3, 'c')]
})

/** Applies a step and returns a short description of it. */
function carryOut(world: World, step: MembershipStep): string {
  if (step.type === 'change') {
    const { type, id: node } = step.step
    world.voters = world.voters.filter((other) => other !== node)
    world.learners = world.learners.filter((other) => other !== node)
    if (type === 'addVoter') world.voters = [...world.voters, node]
    if (type === 'addLearner') world.learners = [...world.learners, node]
    return `${type} ${node}`
  }
  if (step.type !== 'record') return step.type
  const { record } = step
  const gone = record.type === 'quorumMember' ? record.member.nodeId : 'nodeId' in record ? record.nodeId : -1
  world.members = world.members.filter(({ nodeId }) => nodeId !== gone)
  if (record.type !== 'quorumMember') return `forget ${gone}`
  world.members.push(record.member)
  return `record ${gone} ${record.member.directoryId}${record.member.voter ? ' voter' : ''}`
}

/** Runs steps until none are left. Applies each step before determining the next. */
function steps(world: World, next: (now: QuorumView) => MembershipStep): string[] {
  const taken: string[] = []
  for (let left = 10; left > 0; left--) {
    const step = next(view(world))
    if (step.type === 'done') return taken
    if (step.type === 'refused') return [...taken, `refused ${step.refusal.code}`]
    taken.push(carryOut(world, step))
  }
  throw new Error(`no end: ${taken.join(', ')}`)
}

const joiner = (nodeId: number, directoryId: string, caughtUp = false) => {
  return { nodeId: id(nodeId), directoryId, host: 'host', port: 9000 + nodeId, caughtUp }
}

describe('a joining node', () => {
  test('stops being a voter if it has lost its disk, and becomes one again once it has caught up', () => {
    const world = three()
    expect(steps(world, (now) => nextJoinStep(now, joiner(3, 'new')))).toEqual([
      'remove 3',
      'addLearner 3',
      'record 3 new voter'
    ])
    expect(steps(world, (now) => nextJoinStep(now, joiner(3, 'new')))).toEqual([])
    expect(steps(world, (now) => nextJoinStep(now, joiner(3, 'new', true)))).toEqual(['addVoter 3'])
    expect(world.voters).toEqual([1, 2, 3])
  })

  test('becomes a non-voting learner if it is new', () => {
    const world = three()
    expect(steps(world, (now) => nextJoinStep(now, joiner(4, 'd')))).toEqual(['addLearner 4', 'record 4 d'])
    expect(steps(world, (now) => nextJoinStep(now, joiner(4, 'd', true)))).toEqual([])
  })

  test('is admitted by the next leader, no matter when the previous leader died', () => {
    for (let cut = 0; cut < 3; cut++) {
      const world = three()
      for (let taken = 0; taken <= cut; taken++) carryOut(world, nextJoinStep(view(world), joiner(3, 'new')))
      steps(world, (now) => nextJoinStep(now, joiner(3, 'new')))
      expect([world.voters, world.learners, world.members.at(-1)]).toEqual([[1, 2], [3], member(3, 'new')])
    }
  })

  test('can keep its directory and change its address', () => {
    const moved = { ...joiner(3, 'c'), port: 1 }
    expect(steps(three(), (now) => nextJoinStep(now, moved))).toEqual(['record 3 c voter'])
  })

  test('is rejected if it is the leader itself or has no directory', () => {
    for (const odd of [joiner(1, 'new'), joiner(4, '')]) {
      expect(steps(three(), (now) => nextJoinStep(now, odd))).toEqual([`refused ${ErrorCode.INVALID_REQUEST}`])
    }
  })

  test('counts as a voter only after its directory is recorded and it has caught up', () => {
    const world = three()
    for (const caughtUp of [true, true, true]) {
      const step = nextJoinStep(view(world), joiner(3, 'new', caughtUp))
      expect(step).not.toMatchObject({ step: { type: 'addVoter' } })
      carryOut(world, step)
    }
    expect(nextJoinStep(view(world), joiner(3, 'new', true))).toMatchObject({ step: { type: 'addVoter' } })
  })
})

describe('an operator', () => {
  const key = (nodeId: number, directoryId: string) => ({ nodeId: id(nodeId), directoryId })

  test('can make a member a voter, and the change takes effect when the member requests promotion', () => {
    const world = { ...three(), learners: [4], members: [...three().members, member(4, 'd', false)] }
    expect(steps(world, (now) => nextAddVoterStep(now, key(4, 'd')))).toEqual(['record 4 d voter'])
    expect(steps(world, (now) => nextJoinStep(now, joiner(4, 'd', true)))).toEqual(['addVoter 4'])
    expect(steps(world, (now) => nextAddVoterStep(now, key(4, 'd')))).toEqual([`refused ${ErrorCode.DUPLICATE_VOTER}`])
  })

  test('cannot add a node that is unknown or has a different directory', () => {
    const world = { ...three(), learners: [4], members: [...three().members, member(4, 'd', false)] }
    const add = (nodeId: number, directoryId: string) =>
      steps(world, (now) => nextAddVoterStep(now, key(nodeId, directoryId)))
    expect(add(5, 'e')).toEqual([`refused ${ErrorCode.VOTER_NOT_FOUND}`])
    expect(add(4, 'x')).toEqual([`refused ${ErrorCode.INVALID_VOTER_KEY}`])
  })

  test('can remove a voter; a live voter becomes a learner, and a dead voter is forgotten', () => {
    const remove = (world: World, alive: boolean) =>
      steps(world, (now) => nextRemoveVoterStep(now, { ...key(3, 'c'), alive }))
    expect(remove(three(), true)).toEqual(['addLearner 3', 'record 3 c'])
    expect(remove(three(), false)).toEqual(['remove 3', 'forget 3'])
  })

  test('cannot remove the last voter or a node that is not a voter', () => {
    const world = { voters: [1], learners: [], members: [member(1, 'a')] }
    const last = steps(world, (now) => nextRemoveVoterStep(now, { ...key(1, 'a'), alive: true }))
    const all = (): boolean => true
    expect(last).toEqual([`refused ${ErrorCode.INVALID_REQUEST}`])
    expect(removalProblem(view(three()), key(4, 'd'), all)).toMatchObject({ code: ErrorCode.VOTER_NOT_FOUND })
    expect(removalProblem(view(three()), key(3, 'x'), all)?.message).toMatch(/the voter has directory c/)
    expect(removalProblem(view(three()), key(3, 'c'), all)).toBeUndefined()
  })

  test('can remove a dead voter, but not a voter that is needed for a majority', () => {
    const withoutOne = (node: BrokerId): boolean => node !== id(1)
    expect(removalProblem(view(three()), key(3, 'c'), withoutOne)).toMatchObject({
      code: ErrorCode.INVALID_REQUEST,
      message:
        'Removing node 3 would leave the quorum without a majority: 1 of 1, 2 are down. Remove the voters that are down first'
    })
    expect(removalProblem(view(three()), key(1, 'a'), withoutOne)).toBeUndefined()
  })
})
