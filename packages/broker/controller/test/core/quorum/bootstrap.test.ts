import { BrokerId } from '@gregor/base'
import type { QuorumMember } from '@gregor/metadata'
import { describe, expect, test } from '@jest/globals'
import { decideBootstrap, type BootstrappingNode, type QuorumState } from '../../../src/core/quorum/bootstrap.ts'

const id = BrokerId
const self: BootstrappingNode = {
  nodeId: id(3),
  directoryId: 'c',
  voters: [id(1), id(2), id(3)],
  mustAgree: false,
  lost: false
}

function member(nodeId: number, directoryId: string, voter = true): QuorumMember {
  return { nodeId: id(nodeId), directoryId, host: 'localhost', port: 9000 + nodeId, voter }
}

const empty = (directoryId: string): QuorumState => ({
  nodeId: id(0),
  empty: true,
  directoryId,
  firstVoters: [],
  members: [],
  founders: []
})
const knows = (members: QuorumMember[], firstVoters: QuorumMember[] = []): QuorumState => {
  return { nodeId: id(0), empty: false, directoryId: 'x', members, firstVoters, founders: [] }
}
const said = (...responses: [number, QuorumState][]): ReadonlyMap<BrokerId, QuorumState> =>
  new Map(responses.map(([nodeId, state]) => [id(nodeId), state]))

const directories = (text: string): ReadonlyMap<BrokerId, string> =>
  new Map(text.split(' ').map((pair) => [id(Number(pair[0])), pair.slice(1)]))

describe('a node that lost its metadata log', () => {
  const lost = { ...self, lost: true }

  test('never bootstraps a quorum, even if it is the only voter or all nodes are empty', () => {
    expect(decideBootstrap(lost, said([1, empty('a')], [2, empty('b')]))).toEqual({ type: 'wait', missing: [1, 2] })
    expect(decideBootstrap({ ...lost, voters: [id(3)] }, said())).toEqual({ type: 'wait', missing: [] })
  })

  test('joins the existing quorum if other nodes know its members', () => {
    const members = [member(1, 'a'), member(2, 'b'), member(3, 'old')]
    expect(decideBootstrap(lost, said([1, knows(members)]))).toEqual({ type: 'join' })
  })
})

describe('a node whose directory has no metadata log', () => {
  test('bootstraps immediately if it is the only voter', () => {
    const alone = { ...self, voters: [id(3)] }
    expect(decideBootstrap(alone, said())).toEqual({ type: 'first', directoryIds: directories('3c') })
  })

  test('waits until every voter has responded', () => {
    expect(decideBootstrap(self, said([1, empty('a')]))).toEqual({ type: 'wait', missing: [2] })
  })

  test('bootstraps with the other nodes once all of them have reported an empty directory in two rounds', () => {
    const responses = said([1, empty('a')], [2, empty('b')])
    expect(decideBootstrap(self, responses)).toEqual({ type: 'confirm', directoryIds: directories('1a 2b 3c') })
    expect(decideBootstrap(self, responses, directories('1a 2b 3c'))).toEqual({
      type: 'first',
      directoryIds: directories('1a 2b 3c')
    })
  })

  test('queries again if a node reports a different directory in the second round', () => {
    const responses = said([1, empty('a')], [2, empty('new')])
    expect(decideBootstrap(self, responses, directories('1a 2b 3c'))).toEqual({
      type: 'confirm',
      directoryIds: directories('1a 2new 3c')
    })
  })

  test('joins as a late initial voter if the other nodes already list its directory', () => {
    const firstVoters = [member(1, 'a'), member(2, 'b'), member(3, 'c')]
    expect(decideBootstrap(self, said([1, knows([], firstVoters)], [2, empty('b')]))).toEqual({
      type: 'late',
      firstVoters
    })
    expect(decideBootstrap(self, said([1, knows(firstVoters)]))).toEqual({ type: 'late', firstVoters: [] })
  })

  test('joins the quorum if it is already listed there as a voter or learner, but with a different directory', () => {
    const join = { type: 'join' }
    expect(decideBootstrap(self, said([1, knows([member(1, 'a'), member(3, 'old')])], [2, empty('b')]))).toEqual(join)
    expect(decideBootstrap(self, said([1, knows([], [member(1, 'a'), member(3, 'old')])]))).toEqual(join)
    expect(decideBootstrap(self, said([1, knows([member(1, 'a'), member(2, 'b')])]))).toEqual(join)
    expect(decideBootstrap(self, said([1, knows([member(1, 'a'), member(3, 'c', false)])]))).toEqual(join)
  })

  test('joins even if only one other node reports an existing quorum, since joining is always safe', () => {
    const named = knows([member(1, 'a'), member(3, 'c')])
    expect(decideBootstrap(self, said([1, named], [2, knows([member(1, 'a'), member(3, 'other')])]))).toEqual({
      type: 'join'
    })
  })

  test('ignores a node that has no information about the quorum', () => {
    expect(decideBootstrap(self, said([1, knows([])], [2, empty('b')]))).toEqual({ type: 'wait', missing: [1] })
  })

  test('waits for an existing quorum if it is not a voter', () => {
    const outsider = { ...self, nodeId: id(4), directoryId: 'd' }
    expect(decideBootstrap(outsider, said([1, empty('a')], [2, empty('b')], [3, empty('c')]))).toMatchObject({
      type: 'wait'
    })
    expect(decideBootstrap(outsider, said([1, knows([member(1, 'a')])]))).toEqual({ type: 'join' })
  })
})

describe('a node that discovers the others through its bootstrap servers', () => {
  const founder = { ...self, mustAgree: true }
  const foundsWith = (...founders: number[]): QuorumState => ({ ...empty('x'), founders: founders.map(id) })

  test.each([
    ['would bootstrap with different voters', [1, 2]],
    ['does not know its voters yet', []]
  ])('waits for a node that %s', (_, founders) => {
    const responses = said([1, foundsWith(1, 2, 3)], [2, foundsWith(...founders)])
    expect(decideBootstrap(founder, responses)).toEqual({ type: 'wait', missing: [2] })
  })

  test('bootstraps once the other nodes have reported the same voters twice', () => {
    const responses = said([1, foundsWith(3, 2, 1)], [2, foundsWith(1, 2, 3)])
    const first = decideBootstrap(founder, responses)
    expect(first).toEqual({ type: 'confirm', directoryIds: directories('1x 2x 3c') })
    expect(decideBootstrap(founder, responses, directories('1x 2x 3c'))).toMatchObject({ type: 'first' })
  })
})
