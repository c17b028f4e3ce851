import { LeaderEpoch } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import type { MetadataRecord } from '@gregor/metadata'
import { PartitionChecker } from '../../src/checkers/partitions/partition-checker.ts'
import {
  apply,
  brokenBy,
  configRecord,
  FakeLog,
  FakeNode,
  fakeCluster,
  partitionRecord,
  partitionZero,
  topicRecord
} from './fakes.ts'

const key = `${partitionZero.topicId} ${partitionZero.partition}`

/** Three replicas of one partition. The checker observes each step. */
class Scenario {
  readonly nodes = [new FakeNode(1), new FakeNode(2), new FakeNode(3)]
  readonly checker = new PartitionChecker(fakeCluster(this.nodes))
  #index = 1

  constructor(...configs: MetadataRecord[]) {
    for (const node of this.nodes) {
      this.checker.started(node)
      node.logs.set(key, new FakeLog())
    }
    this.metadata(topicRecord(), ...configs, partitionRecord({}))
    for (const node of this.nodes) this.checker.afterEvent(node)
  }

  node(id: number): FakeNode {
    return this.nodes[id - 1]!
  }

  metadata(...records: MetadataRecord[]): this {
    this.#index++
    for (const node of this.nodes) apply([this.checker], node, this.#index, records)
    return this
  }

  elects(leader: number, leaderEpoch: number, state: object = {}): this {
    return this.metadata(partitionRecord({ leader, leaderEpoch, partitionEpoch: this.#index, ...state }))
  }

  leads(id: number, epoch: number): this {
    this.node(id).leads({ leaderEpoch: LeaderEpoch(epoch) })
    this.checker.afterEvent(this.node(id))
    return this
  }

  resigns(id: number, epoch: number): this {
    this.node(id).leads({ leaderEpoch: LeaderEpoch(epoch), leading: false })
    this.checker.afterEvent(this.node(id))
    return this
  }

  log(id: number, work: (log: FakeLog) => void): this {
    work(this.node(id).logs.get(key)!)
    this.checker.afterEvent(this.node(id))
    return this
  }

  /** Applies the same change to the logs of several nodes, in the given order. */
  logs(ids: readonly number[], work: (log: FakeLog) => void): this {
    for (const id of ids) this.log(id, work)
    return this
  }

  /** Restarts a process. `work` changes the log before the new process opens it. */
  restarts(id: number, work: (log: FakeLog) => void = () => {}): this {
    const node = this.node(id)
    this.checker.stopped(node)
    node.incarnation++
    work(node.logs.get(key)!)
    this.checker.started(node)
    this.checker.afterEvent(node)
    return this
  }

  /** Uploads node 1's first batch to the bucket, or deletes it from the bucket. */
  bucket(change: 'stores' | 'deletes'): this {
    const bytes = this.node(1).logs.get(key)!.batches[0]!
    const objectKey = `root/${partitionZero.topicId}/0/${'0'.repeat(20)}-0-0-0-${bytes.length}-ab`
    const call = { key: objectKey, nodeId: 1, sentMs: 0, arrivedMs: 0, isLate: false }
    this.checker.bucketChanged({ ...call, bytes: change === 'stores' ? bytes : undefined })
    return this
  }

  /** Makes node 1 the leader in epoch 0 and commits one batch on all replicas. */
  committedOne(): this {
    return this.leads(1, 0)
      .logs([1, 2, 3], (log) => log.append(0, 'a'))
      .logs([1, 2, 3], (log) => log.commit(1))
  }
}

function ends(play: (scenario: Scenario) => void, ...configs: MetadataRecord[]): string {
  return brokenBy(() => play(new Scenario(...configs)))
}

const unclean = configRecord('unclean.leader.election.enable', 'true')

describe('the partition checker accepts', () => {
  test('a segment that is committed, uploaded, deleted locally and then deleted from the bucket', () => {
    const outcome = ends((scenario) => {
      scenario
        .committedOne()
        .bucket('stores')
        .logs([1, 2, 3], (log) => (log.localStart = 1))
      scenario.logs([1, 2, 3], (log) => (log.logStartOffset = 1)).bucket('deletes')
    })
    expect(outcome).toBe('none')
  })

  test('a commit of records that a follower flushed just before its disk failed', () => {
    const outcome = ends((scenario) => {
      scenario.leads(1, 0).logs([1, 2], (log) => log.append(0, 'a'))
      scenario.log(3, (log) => Object.assign(log.append(0, 'a'), { failure: new Error('EIO') }))
      scenario.log(1, (log) => log.commit(1))
    })
    expect(outcome).toBe('none')
  })

  test('a commit, a failover, and truncation of the uncommitted records', () => {
    const outcome = ends((scenario) => {
      scenario
        .committedOne()
        .log(1, (log) => log.append(0, 'only here'))
        .restarts(1)
        .elects(2, 1, { isr: [2, 3] })
        .leads(2, 1)
        .logs([2, 3], (log) => log.append(1, 'b').append(1, 'c'))
        .log(2, (log) => log.commit(3))
        .log(1, (log) => log.truncateTo(1))
        .log(1, (log) => log.append(1, 'b').append(1, 'c').commit(3))
        .elects(2, 1)
        .restarts(3, (log) => log.commit(0))
        .log(3, (log) => log.commit(3))
    })
    expect(outcome).toBe('none')
  })

  test('a log start offset that advances while a lagging follower resets its log', () => {
    const outcome = ends((scenario) => {
      scenario
        .committedOne()
        .elects(1, 0, { isr: [1, 2] })
        .logs([1, 2], (log) => log.append(0, 'b'))
        .logs([1, 2], (log) => log.commit(2))
        .logs([1, 2], (log) => Object.assign(log, { logStartOffset: 2, batches: [], end: 2, flushedOffset: 2 }))
        .log(3, (log) =>
          Object.assign(log, { logStartOffset: 2, batches: [], end: 2, flushedOffset: 2, highWatermark: 2 })
        )
    })
    expect(outcome).toBe('none')
  })

  test("a deposed leader's commit of records that the new leader also has", () => {
    const outcome = ends((scenario) => {
      scenario.leads(1, 0).logs([1, 2, 3], (log) => log.append(0, 'a'))
      apply([scenario.checker], scenario.node(2), 9, [
        partitionRecord({ leader: 2, leaderEpoch: 1, partitionEpoch: 1, isr: [2, 3] })
      ])
      scenario
        .leads(2, 1)
        .log(1, (log) => log.commit(1))
        .log(2, (log) => log.commit(1))
    })
    expect(outcome).toBe('none')
  })

  test('a leader that keeps relying on a damaged replica because it has not yet learned that the replica was removed (simulator seed 5509)', () => {
    const outcome = ends((scenario) => {
      scenario.leads(1, 0).logs([1, 2, 3], (log) => log.append(0, 'a'))
      Object.assign(scenario.node(1), {
        led: { leaderEpoch: 0, minInsyncReplicas: 2, requiredReplicas: 3, isr: [1, 2, 3], maximalIsr: [1, 2, 3] }
      })
      Object.assign(scenario.node(2), { damaged: true })
      apply([scenario.checker], scenario.node(2), 9, [
        partitionRecord({ leader: 1, leaderEpoch: 1, partitionEpoch: 1, isr: [1, 3] })
      ])
      scenario.restarts(2, (log) => log.truncateTo(0)).log(1, (log) => log.commit(1))
    })
    expect(outcome).toBe('none')
  })

  test('the loss of committed records in an unclean election', () => {
    const outcome = ends((scenario) => {
      scenario
        .elects(1, 0, { isr: [1, 2] })
        .leads(1, 0)
        .logs([1, 2], (log) => log.append(0, 'a'))
        .log(1, (log) => log.commit(1))
        .elects(3, 1, { isr: [3] })
        .resigns(1, 0)
        .leads(3, 1)
        .log(1, (log) => log.truncateTo(0))
    }, unclean)
    expect(outcome).toBe('none')
  })

  test('a leader that exposes only the records below the oldest undecided transaction', () => {
    const play = (scenario: Scenario): void => {
      leadsAll(scenario, (log) => log.append(0, 'a').appendInTransaction(0, 7).appendInTransaction(0, 8))
      scenario.log(1, (log) => (log.commit(3).stable = 1))
      scenario.logs([3, 2, 1], (log) => log.endTransaction(0, 7))
      scenario.log(1, (log) => (log.commit(4).stable = 2))
      scenario.logs([3, 2, 1], (log) => log.endTransaction(0, 8))
      scenario.log(1, (log) => (log.commit(5).stable = undefined))
    }
    expect(ends(play)).toBe('none')
  })

  test('an empty log on a node that lost its disk', () => {
    const outcome = ends((scenario) => {
      scenario.committedOne().elects(1, 0, { isr: [1, 2] })
      scenario.node(3).wipes++
      scenario
        .restarts(3, (log) => log.truncateTo(0))
        .log(3, (log) => log.append(0, 'a'))
        .elects(1, 0)
    })
    expect(outcome).toBe('none')
  })
})

/** Makes node 1 the leader, with identical logs on all replicas. */
function leadsAll(scenario: Scenario, work: (log: FakeLog) => void): Scenario {
  return scenario.leads(1, 0).logs([3, 2, 1], work)
}

describe('the partition checker catches', () => {
  const bad: [name: string, invariant: string, play: (scenario: Scenario) => void][] = [
    ['a leader that the metadata does not name', 'P1', (scenario) => scenario.leads(2, 0)],
    [
      'a leader that resumes its epoch after a restart (B1)',
      'P1',
      (scenario) => scenario.leads(1, 0).restarts(1).leads(1, 0)
    ],
    [
      'a high watermark past the log end of an ISR member (P5)',
      'P5',
      (scenario) =>
        scenario
          .leads(1, 0)
          .logs([1, 2], (log) => log.append(0, 'a'))
          .log(1, (log) => log.commit(1))
    ],
    [
      'a high watermark past the flushed offset of a follower',
      'P5',
      (scenario) => {
        scenario.leads(1, 0).logs([1, 2], (log) => log.append(0, 'a'))
        scenario.log(3, (log) => Object.assign(log.append(0, 'a'), { flushedOffset: 0 })).log(1, (log) => log.commit(1))
      }
    ],
    [
      'a high watermark that advances with fewer than min.insync.replicas in sync',
      'P5',
      (scenario) => {
        scenario.elects(1, 0, { isr: [1] })
        scenario.node(1).led = { leaderEpoch: 0, isr: [1], maximalIsr: [1], minInsyncReplicas: 2, requiredReplicas: 3 }
        scenario
          .leads(1, 0)
          .log(1, (log) => log.append(0, 'a'))
          .log(1, (log) => log.commit(1))
      }
    ],
    [
      'a high watermark that ignores a proposed ISR member',
      'P5',
      (scenario) => {
        scenario.elects(1, 0, { isr: [1, 2] })
        scenario.node(1).led = {
          leaderEpoch: 0,
          isr: [1, 2],
          maximalIsr: [1, 2, 3],
          minInsyncReplicas: 2,
          requiredReplicas: 3
        }
        scenario
          .leads(1, 0)
          .logs([1, 2], (log) => log.append(0, 'a'))
          .log(1, (log) => log.commit(1))
      }
    ],
    [
      'a broker that joins the ISR before it has caught up (B21)',
      'P6',
      (scenario) =>
        scenario
          .elects(1, 0, { isr: [1, 2] })
          .leads(1, 0)
          .logs([1, 2], (log) => log.append(0, 'a'))
          .log(1, (log) => log.commit(1))
          .elects(1, 0)
    ],
    [
      'a leader that is missing a committed batch (B18)',
      'P7',
      (scenario) => {
        scenario.committedOne()
        Object.assign(scenario.node(2), { damaged: true })
        scenario
          .elects(1, 1, { isr: [1] })
          .restarts(2, (log) => log.truncateTo(0))
          .elects(2, 2, { isr: [1] })
          .leads(2, 2)
      }
    ],
    [
      'a damaged replica that is recreated while it is in the ISR',
      'P3',
      (scenario) => {
        scenario.committedOne()
        Object.assign(scenario.node(2), { damaged: true })
        scenario.restarts(2, (log) => log.truncateTo(0))
      }
    ],
    [
      'a leader with a different batch at a committed offset (B14)',
      'P7',
      (scenario) => {
        scenario.elects(1, 0, { isr: [1, 2] }).leads(1, 0)
        scenario.logs([1, 2], (log) => log.append(0, 'a')).log(3, (log) => log.append(1, 'b'))
        scenario
          .log(1, (log) => log.commit(1))
          .elects(3, 2)
          .leads(3, 2)
      }
    ],
    [
      'two different batches with the same offset and epoch',
      'P10',
      (scenario) =>
        scenario
          .leads(1, 0)
          .log(1, (log) => log.append(0, 'a'))
          .log(2, (log) => log.append(0, 'b'))
    ],
    [
      'a committed batch that is truncated',
      'P11',
      (scenario) => scenario.committedOne().log(2, (log) => log.truncateTo(0))
    ],
    [
      'epochs out of order',
      'P11',
      (scenario) =>
        scenario.restarts(2, (log) =>
          Object.assign(log.append(0, 'a'), {
            epochs: [
              { epoch: 0, start: 0 },
              { epoch: 1, start: 2 },
              { epoch: 2, start: 1 }
            ]
          })
        )
    ],
    [
      'a follower that commits records which it should have truncated (B12)',
      'P12',
      (scenario) => {
        scenario.elects(1, 0, { isr: [1, 2] }).leads(1, 0)
        scenario.logs([1, 2], (log) => log.append(1, 'a')).log(3, (log) => log.append(0, 'b'))
        scenario.log(1, (log) => log.commit(1)).log(3, (log) => log.commit(1))
      }
    ],
    [
      'a decreasing high watermark on a leader',
      'P12',
      (scenario) => scenario.committedOne().log(1, (log) => log.commit(0))
    ],
    [
      'a leader that keeps serving after learning of its successor',
      'P14',
      (scenario) =>
        scenario
          .committedOne()
          .elects(2, 1)
          .log(1, () => {})
    ],
    [
      'a decreasing log start offset on a leader',
      'P15',
      (scenario) =>
        scenario
          .committedOne()
          .log(1, (log) => Object.assign(log, { logStartOffset: 1 }))
          .log(1, (log) => Object.assign(log, { logStartOffset: 0 }))
    ],
    [
      'a last stable offset beyond an open transaction',
      'T3',
      (scenario) =>
        leadsAll(scenario, (log) => log.append(0, 'a').appendInTransaction(0, 7)).log(1, (log) => log.commit(2))
    ],
    [
      'a last stable offset beyond a transaction whose marker is not committed',
      'T3',
      (scenario) =>
        leadsAll(scenario, (log) => log.appendInTransaction(0, 7).endTransaction(0, 7)).log(1, (log) => log.commit(1))
    ],
    [
      'a last stable offset that does not advance',
      'T3',
      (scenario) =>
        leadsAll(scenario, (log) => log.appendInTransaction(0, 7).endTransaction(0, 7)).log(1, (log) => {
          log.commit(2).stable = 0
        })
    ],
    [
      'a log start offset past the high watermark',
      'P15',
      (scenario) => scenario.log(2, (log) => Object.assign(log.append(0, 'a'), { logStartOffset: 1 }))
    ],
    [
      'a deleted segment that is not in the bucket',
      'O1',
      (scenario) => scenario.committedOne().log(2, (log) => (log.localStart = 1))
    ],
    [
      'an object with a record that is not committed',
      'O2',
      (scenario) =>
        scenario
          .leads(1, 0)
          .log(1, (log) => log.append(0, 'a'))
          .bucket('stores')
    ],
    [
      'an object that is deleted before a follower has advanced its log start offset',
      'O3',
      (scenario) =>
        scenario
          .committedOne()
          .bucket('stores')
          .logs([1, 2], (log) => (log.logStartOffset = 1))
          .bucket('deletes')
    ],
    [
      'flushed records that are lost in a restart',
      'P3',
      (scenario) => scenario.committedOne().restarts(2, (log) => log.truncateTo(0))
    ]
  ]

  test.each(bad)('%s as a violation of %s', (_name, invariant, play) => {
    expect(ends(play)).toBe(invariant)
  })
})
