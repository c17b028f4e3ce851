import type { MetadataRecord } from '@gregor/metadata'
import { describe, expect, test } from '@jest/globals'
import { allCheckers } from '../../src/checkers/all-checkers.ts'
import { AllHealed } from '../../src/checkers/end/all-healed.ts'
import { EqualLogs } from '../../src/checkers/end/equal-logs.ts'
import type { Checker } from '../../src/types.ts'
import { Violation } from '../../src/types.ts'
import { brokerRecord, FakeLog, FakeNode, fakeCluster, partitionRecord, partitionZero, topicRecord } from './fakes.ts'

const key = `${partitionZero.topicId} ${partitionZero.partition}`

/** Creates three idle nodes whose replicas contain the same two batches. */
function atRest(state: object = {}): FakeNode[] {
  return [1, 2, 3].map((id) => {
    const node = new FakeNode(id)
    node.logs.set(key, new FakeLog().append(0, 'a').append(2, 'b').commit(2))
    node.image.replay(
      2,
      [1, 2, 3].map((broker) => brokerRecord(broker))
    )
    node.image.replay(3, [topicRecord(), partitionRecord(state)])
    return node
  })
}

async function ends(create: (nodes: FakeNode[]) => Checker, nodes: FakeNode[]): Promise<string> {
  try {
    await create(nodes).atEnd?.()
  } catch (error) {
    if (error instanceof Violation) return error.invariant
    throw error
  }
  return 'none'
}

const healed = (nodes: FakeNode[]): Checker => new AllHealed(fakeCluster(nodes))
const equal = (nodes: FakeNode[]): Checker => new EqualLogs(fakeCluster(nodes))

test('a healthy, idle cluster passes every checker', async () => {
  for (const checker of allCheckers(fakeCluster(atRest()))) await checker.atEnd?.()
})

describe('the healing check', () => {
  test('detects a partition without a full ISR', async () => {
    expect(await ends(healed, atRest({ isr: [1, 2] }))).toBe('L1')
  })

  test('detects a partition without a leader', async () => {
    expect(await ends(healed, atRest({ leader: -1 }))).toBe('L1')
  })

  test('detects a fenced broker', async () => {
    const nodes = atRest()
    for (const node of nodes) node.image.replay(4, [brokerRecord(2, { fenced: true })])
    expect(await ends(healed, nodes)).toBe('L1')
  })

  test('detects a node with lagging metadata', async () => {
    const nodes = atRest()
    nodes[0]!.image.replay(4, [])
    expect(await ends(healed, nodes)).toBe('L1')
  })

  test('detects a node that is not running', async () => {
    const nodes = atRest()
    nodes[2]!.up = false
    expect(await ends(healed, nodes)).toBe('L1')
  })

  test('detects a stalled high watermark', async () => {
    const nodes = atRest()
    nodes[1]!.logs.get(key)!.commit(1)
    expect(await ends(healed, nodes)).toBe('L1')
  })

  test('detects an unfinished reassignment', async () => {
    const nodes = atRest()
    const reassignment = { original: [1, 2, 3], target: [1, 2] }
    const record = { type: 'reassignment', ...partitionZero, reassignment } as unknown as MetadataRecord
    for (const node of nodes) node.image.replay(4, [record])
    expect(await ends(healed, nodes)).toBe('P17')
  })

  test('detects a log that was left behind by a reassignment, whether or not the log is open', async () => {
    const nodes = atRest({ replicas: [1, 2], isr: [1, 2] })
    expect(await ends(healed, nodes)).toBe('P17')
    nodes[2]!.logs.clear()
    expect(await ends(healed, nodes)).toBe('none')
    await nodes[2]!.disk.makeDirectory('/data/orders-0')
    expect(await ends(healed, nodes)).toBe('P17')
  })

  test('detects leaked file handles', async () => {
    const nodes = atRest()
    for (let count = 0; count < 100; count++) await nodes[1]!.disk.open('/file', 'create')
    expect(await ends(healed, nodes)).toBe('L2')
  })
})

describe('the log comparison', () => {
  test('detects a different batch in the middle', async () => {
    const nodes = atRest()
    nodes[1]!.logs.set(key, new FakeLog().append(0, 'x').append(2, 'b').commit(2))
    expect(await ends(equal, nodes)).toBe('P10')
  })

  test('detects a different leader epoch', async () => {
    const nodes = atRest()
    nodes[1]!.logs.set(key, new FakeLog().append(1, 'a').append(2, 'b').commit(2))
    expect(await ends(equal, nodes)).toBe('P10')
  })

  test('detects a longer log', async () => {
    const nodes = atRest()
    nodes[2]!.logs.get(key)!.append(2, 'c')
    expect(await ends(equal, nodes)).toBe('P10')
  })

  test('compares only the range that all replicas still have', async () => {
    const nodes = atRest()
    const log = nodes[2]!.logs.get(key)!
    Object.assign(log, { batches: log.batches.slice(1), logStartOffset: 1 })
    expect(await ends(equal, nodes)).toBe('none')
  })

  test('allows batches to be missing from a compacted log, but requires the remaining batches to match', async () => {
    const nodes = atRest()
    for (const node of nodes) node.logs.get(key)!.config['cleanup.policy'] = ['compact']
    const log = nodes[2]!.logs.get(key)!
    log.batches = log.batches.slice(1)
    expect(await ends(equal, nodes)).toBe('none')
    nodes[1]!.logs.get(key)!.batches = new FakeLog().append(0, 'a').append(2, 'x').batches
    expect(await ends(equal, nodes)).toBe('P10')
  })
})
