import { describe, expect, test } from '@jest/globals'
import type { LogRecord } from '../../src/workloads/queues/history.ts'
import type { GroupSettings } from '../../src/workloads/queues/settings.ts'
import { QueueScenario } from './queue-scenario.ts'

/** Runs a scenario with one message and returns the code of the rule that was violated. */
function broken(
  group: Partial<GroupSettings>,
  play: (scenario: QueueScenario, job: LogRecord) => void
): string | undefined {
  const scenario = new QueueScenario(group)
  play(scenario, scenario.job())
  return scenario.broken
}

describe('Q1: nothing is lost', () => {
  test('a record must have been accepted, and an acceptance counts even if it got no response', () => {
    expect(broken({}, () => {})).toBe('Q1')
    expect(broken({}, (scenario, job) => scenario.acknowledge(scenario.deliver(job), 'release'))).toBe('Q1')
    expect(broken({}, (scenario, job) => scenario.acknowledge(scenario.deliver(job), 'accept', 'refused'))).toBe('Q1')
    expect(
      broken({}, (scenario, job) => scenario.acknowledge(scenario.deliver(job), 'accept', 'unknown'))
    ).toBeUndefined()
  })

  test.each([
    ['none', 1, 'Q1'],
    ['none', 2, undefined],
    ['references', 2, 'Q1']
  ] as const)(
    'with dead letters set to %s, if one delivery arrives and %d fetch responses are lost, the violation is %s',
    (deadLetters, lost, code) => {
      const outcome = broken({ deadLetters }, (scenario, job) => {
        scenario.deliver(job)
        scenario.history.unansweredFetches = lost
      })
      expect(outcome).toBe(code)
    }
  )

  test("a record may be skipped if it was deleted, was aborted, or precedes the group's start offset", () => {
    expect(broken({}, (_, job) => (job.deletedSinceMs = 0))).toBeUndefined()
    expect(broken({ readCommitted: true }, (_, job) => (job.aborted = true))).toBeUndefined()
    expect(broken({ readCommitted: false }, (_, job) => (job.aborted = true))).toBe('Q1')
    expect(broken({ offsetReset: 'latest' }, (scenario) => scenario.work(scenario.job()))).toBeUndefined()
  })

  test('after a reset to an earlier offset, a record must be processed again', () => {
    const scenario = new QueueScenario()
    const job = scenario.job()
    scenario.work(job)
    scenario.reset(0)
    expect(scenario.broken).toBe('Q1')
    scenario.work(job)
    expect(scenario.broken).toBeUndefined()
  })
})

describe('Q2: finished records are not redelivered', () => {
  test.each([
    ['accept', 'confirmed', 2, 'Q2'],
    ['reject', 'confirmed', 2, 'Q2'],
    ['accept', 'unknown', 2, undefined],
    ['accept', 'confirmed', 0, undefined]
  ] as const)(
    'if an acknowledgement (%s) in epoch 1 is %s and the leader of epoch %d redelivers the record, the violation is %s',
    (verdict, outcome, leaderEpoch, code) => {
      const result = broken({}, (scenario, job) => {
        scenario.acknowledge(scenario.deliver(job, { leaderEpoch: 1 }), verdict, outcome)
        scenario.deliver(job, { leaderEpoch })
      })
      expect(result).toBe(code)
    }
  )
})

describe('Q3: the delivery limit', () => {
  const play = (attempts: readonly (readonly [count: number, leaderEpoch: number])[]) =>
    broken({ deliveryLimit: 2 }, (scenario, job) => {
      for (const [count, leaderEpoch] of attempts) scenario.disconnect(scenario.deliver(job, { count, leaderEpoch }))
    })

  // prettier-ignore
  test('each new leader may repeat at most one delivery attempt', () => {
    expect(play([[1, 0], [2, 0], [2, 1], [2, 2]])).toBeUndefined()
    expect(play([[1, 0], [2, 0], [3, 1]])).toBe('Q3')
    expect(play([[1, 0], [2, 0], [1, 1], [2, 1]])).toBe('Q3')
  })
})

describe('Q4: delivery counts', () => {
  test.each([
    ['the same leader must continue the count', 'unknown', { count: 1 }, 'Q4'],
    ['a new leader must count a confirmed release', 'confirmed', { count: 1, leaderEpoch: 1 }, 'Q4'],
    ['a new leader need not count an unconfirmed release', 'unknown', { count: 1, leaderEpoch: 1 }, undefined],
    ['an attempt that cannot have been delivered must not be counted', 'confirmed', { count: 3 }, 'Q4']
  ] as const)('%s', (_, outcome, next, code) => {
    const result = broken({}, (scenario, job) => {
      scenario.acknowledge(scenario.deliver(job), 'release', outcome)
      scenario.work(job, next)
    })
    expect(result).toBe(code)
  })
})

describe('Q5: a lock has one holder', () => {
  test.each([
    [500, 0, 'Q5'],
    [1000, 0, undefined],
    [500, 1, undefined]
  ])(
    'if the record goes to another worker after %d ms in leader epoch %d, the violation is %s',
    (waitMs, leaderEpoch, code) => {
      const result = broken({}, (scenario, job) => {
        scenario.deliver(job)
        scenario.nowMs += waitMs
        scenario.work(job, { count: 2, leaderEpoch })
      })
      expect(result).toBe(code)
    }
  )

  test.each([
    ['confirmed', 'Q5'],
    ['unknown', undefined]
  ] as const)('if a renewal is %s, the violation is %s', (outcome, code) => {
    const result = broken({}, (scenario, job) => {
      const first = scenario.deliver(job)
      scenario.nowMs += 600
      scenario.acknowledge(first, 'renew', outcome)
      scenario.nowMs += 600
      scenario.work(job, { count: 2 })
    })
    expect(result).toBe(code)
  })

  test('an acknowledgement must not be confirmed while another worker holds the record', () => {
    const result = broken({}, (scenario, job) => {
      const first = scenario.deliver(job)
      scenario.nowMs += 1000
      const second = scenario.deliver(job, { count: 2 })
      scenario.acknowledge(first, 'release')
      scenario.acknowledge(second, 'accept')
    })
    expect(result).toBe('Q5')
  })
})

describe('Q6: order by key', () => {
  test.each([
    [true, 'key', 'Q6'],
    [true, 'other', undefined],
    [true, null, undefined],
    [false, 'key', undefined]
  ])(
    'if ordering is %s and a second record with key %s is in flight, the violation is %s',
    (orderedByKey, key, code) => {
      const result = broken({ orderedByKey }, (scenario, job) => {
        const first = scenario.deliver(job)
        scenario.work(scenario.job({ key }))
        scenario.acknowledge(first, 'accept')
      })
      expect(result).toBe(code)
    }
  )

  test('one response must not contain two records with the same key, even if neither is acknowledged', () => {
    const result = broken({ orderedByKey: true }, (scenario, job) => {
      const first = scenario.deliver(job)
      Object.assign(first.fetch.session, { aliveUntilMs: 0 })
      scenario.deliver(scenario.job(), { fetch: first.fetch })
    })
    expect(result).toBe('Q6')
  })

  test.each([0, 1])('the leader of epoch %d must not deliver an earlier record after a later one', (leaderEpoch) => {
    const result = broken({ orderedByKey: true }, (scenario, job) => {
      scenario.work(scenario.job())
      scenario.work(job, { leaderEpoch })
    })
    expect(result).toBe('Q6')
  })

  test('a lock from an earlier leader does not block delivery', () => {
    const result = broken({ orderedByKey: true }, (scenario, job) => {
      scenario.deliver(job)
      scenario.work(job, { leaderEpoch: 1 })
      scenario.work(scenario.job(), { leaderEpoch: 1 })
    })
    expect(result).toBeUndefined()
  })
})

describe('Q7: delivery times', () => {
  test.each([
    [{ 'deliver-at': 600 }, 0, 'Q7'],
    [{ 'deliver-at': 600 }, 200, undefined],
    [{ 'deliver-at': 400, 'expires-at': 600 }, 0, undefined],
    [{ 'expires-at': 400 }, 0, 'Q7'],
    [{ 'expires-at': 400 }, 200, undefined]
  ])(
    'if %j is delivered at 500 ms by a broker whose clock is off by %d ms, the violation is %s',
    (headers, errorMs, code) => {
      const scenario = new QueueScenario()
      scenario.clock = { leastMs: -errorMs, mostMs: errorMs }
      scenario.nowMs = 500
      scenario.work(scenario.job({ headers }))
      expect(scenario.broken).toBe(code)
    }
  )

  test.each([
    [100, 'Q7'],
    [200, undefined]
  ])(
    'if the third attempt comes %d ms after a release and the backoff is 200 ms, the violation is %s',
    (waitMs, code) => {
      const result = broken({ backoff: { mode: 'exponential', firstMs: 100, maxMs: 1000 } }, (scenario, job) => {
        scenario.disconnect(scenario.deliver(job))
        scenario.acknowledge(scenario.deliver(job, { count: 2 }), 'release')
        scenario.nowMs += waitMs
        scenario.work(job, { count: 3 })
      })
      expect(result).toBe(code)
    }
  )
})

describe('Q8: only records from the log are delivered', () => {
  test('rejects altered bytes, unknown offsets and, under read_committed, aborted records', () => {
    expect(broken({}, (scenario, job) => scenario.work({ ...job, value: Buffer.from('other') }))).toBe('Q8')
    expect(broken({}, (scenario, job) => scenario.work({ ...job, offset: 7 }))).toBe('Q8')
    expect(
      broken({ readCommitted: true }, (scenario, job) => scenario.work(Object.assign(job, { aborted: true })))
    ).toBe('Q8')
  })

  test('rejects records below the new start offset once the leader is known to have seen the reset', () => {
    const scenario = new QueueScenario()
    const skipped = scenario.job()
    scenario.reset(1)
    scenario.deliver(skipped)
    scenario.work(scenario.job())
    expect(scenario.broken).toBeUndefined()
    scenario.deliver(skipped)
    expect(scenario.broken).toBe('Q8')
  })
})

describe('Q9: dead letters', () => {
  test.each([
    ['copies', { copy: true }, 1, undefined],
    ['references', {}, 1, undefined],
    ['copies', {}, 1, 'Q9'],
    ['references', { copy: true }, 1, 'Q9'],
    ['references', { topic: 'other' }, 1, 'Q9'],
    ['references', {}, 2, 'Q9'],
    ['none', {}, 1, 'Q9']
  ] as const)(
    'with dead letters set to %s, if one attempt produces the dead letter %j with delivery count %d, the violation is %s',
    (deadLetters, how, count, code) => {
      const result = broken({ deadLetters }, (scenario, job) => {
        scenario.acknowledge(scenario.deliver(job), 'reject')
        scenario.deadLetter(job, count, how)
      })
      expect(result).toBe(code)
    }
  )

  test('a rejected record must have a dead letter, and an accepted record must not', () => {
    const group = { deadLetters: 'references' } as const
    expect(broken(group, (scenario, job) => scenario.acknowledge(scenario.deliver(job), 'reject'))).toBe('Q9')
    const accepted = broken(group, (scenario, job) => {
      scenario.history.unansweredFetches = 2
      scenario.work(job)
      scenario.deadLetter(job, 3)
    })
    expect(accepted).toBe('Q9')
  })

  test.each([
    [400, undefined],
    [600, 'Q9']
  ])('if a record that expires at %d ms is dead-lettered at 500 ms, the violation is %s', (expiresAtMs, code) => {
    const scenario = new QueueScenario({ deadLetters: 'references' })
    const job = scenario.job({ headers: { 'expires-at': expiresAtMs } })
    scenario.nowMs = 500
    scenario.deadLetter(job, 0)
    expect(scenario.broken).toBe(code)
  })
})
