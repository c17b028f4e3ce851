import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { Leader } from './support/leader.ts'
import type { Verdict, Worker } from './support/worker.ts'

const LIMIT = 4
const LOCK_MS = 30_000

const member = fc.nat(2)
const step = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({
      produce: fc.array(
        fc.record({ key: fc.constantFrom('a', 'b', 'c', 'd'), delayMs: fc.constantFrom(0, 0, 0, 700, 40_000) }),
        { minLength: 1, maxLength: 6 }
      )
    })
  },
  {
    weight: 6,
    arbitrary: fc.record({ fetch: member, maxRecords: fc.integer({ min: 1, max: 8 }), isExact: fc.boolean() })
  },
  {
    weight: 8,
    arbitrary: fc.record({
      settle: member,
      pick: fc.nat(),
      verdict: fc.constantFrom<Verdict>('accept', 'accept', 'release', 'release', 'reject', 'renew')
    })
  },
  { weight: 2, arbitrary: fc.record({ passMs: fc.constantFrom(300, 2000, 20_000) }) },
  { weight: 1, arbitrary: fc.record({ disconnect: member }) },
  { weight: 1, arbitrary: fc.record({ changeLeader: fc.constant(true) }) }
)
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never

interface Known {
  readonly key: string
  readonly dueMs: number
  deliveries: number
  /** The number of deliveries that the broker lost track of during a leader change. */
  uncounted: number
  lock?: { readonly worker: Worker; readonly endMs: number } | undefined
  verdict?: Verdict
}

/** Simulates members, and independently tracks the expected state of each record. */
class Model {
  readonly leader: Leader
  readonly records: Known[] = []
  readonly workers: Worker[]
  readonly #isOrdered: boolean

  constructor(ordering: string, backoff: string) {
    const dead = { 'errors.deadletterqueue.topic.name': 'dlq.jobs' }
    this.leader = new Leader({
      configs: {
        ...dead,
        'share.ordering': ordering,
        'share.release.backoff.mode': backoff,
        'share.delivery.count.limit': LIMIT
      }
    })
    this.leader.addTopic('dlq.jobs', { 'errors.deadletterqueue.group.enable': true })
    this.workers = ['a', 'b', 'c'].map((name) => this.leader.worker(name))
    this.#isOrdered = ordering === 'key'
  }

  async play(next: Step): Promise<void> {
    const { leader, records, workers } = this
    const { nowMs } = leader.time
    if ('produce' in next) {
      leader.produce(
        next.produce.map(({ key, delayMs }) => ({
          key,
          ...(delayMs > 0 && { headers: { 'deliver-at': nowMs + delayMs } })
        }))
      )
      records.push(
        ...next.produce.map(({ key, delayMs }) => ({ key, dueMs: nowMs + delayMs, deliveries: 0, uncounted: 0 }))
      )
    } else if ('fetch' in next) await this.fetch(workers[next.fetch]!, next)
    else if ('settle' in next) {
      const held = this.#heldBy(workers[next.settle])
      if (held.length > 0) await this.settle(held[next.pick % held.length]!, next.verdict)
    } else if ('disconnect' in next) {
      for (const record of this.#heldBy(workers[next.disconnect])) record.lock = undefined
      workers[next.disconnect]!.disconnect()
    } else if ('changeLeader' in next && this.#isOrdered) {
      leader.log.changeLeader()
      const held = records.filter(({ lock }) => lock !== undefined)
      // The first request makes the new leader load the group. Then all workers reclaim their locks.
      await held[0]?.lock!.worker.settle('renew', String(records.indexOf(held[0])))
      await this.pass(0)
      for (const record of held) await this.settle(record, 'renew')
    } else if ('changeLeader' in next) {
      for (const record of records.filter(({ lock }) => lock !== undefined))
        Object.assign(record, { lock: undefined, uncounted: record.uncounted + 1 })
      leader.log.changeLeader()
    }
    await this.pass('passMs' in next ? next.passMs : 0)
  }

  async pass(ms: number): Promise<void> {
    await this.leader.pass(ms)
    for (const record of this.records)
      if (record.lock !== undefined && record.lock.endMs <= this.leader.time.nowMs) record.lock = undefined
  }

  async fetch(worker: Worker, limits: { maxRecords: number; isExact: boolean }): Promise<Known[]> {
    const { nowMs } = this.leader.time
    const taken: Known[] = []
    for (const { firstOffset, lastOffset, deliveryCount } of (await worker.answers(limits)).flatMap(
      ({ acquired = [] }) => acquired
    )) {
      for (const record of this.records.slice(firstOffset, lastOffset + 1)) {
        expect([record.lock, record.verdict, record.dueMs <= nowMs]).toEqual([undefined, undefined, true])
        expect(deliveryCount).toBe(++record.deliveries - record.uncounted)
        expect(deliveryCount).toBeLessThanOrEqual(LIMIT)
        const earlier = this.records
          .slice(0, this.records.indexOf(record))
          .filter(({ key }) => this.#isOrdered && key === record.key)
        expect(
          earlier.filter(
            (one) => one.lock !== undefined || (one.verdict === undefined && one.deliveries - one.uncounted < LIMIT)
          )
        ).toEqual([])
        record.lock = { worker, endMs: nowMs + LOCK_MS }
        taken.push(record)
      }
    }
    expect(taken.length).toBeLessThanOrEqual(limits.isExact ? limits.maxRecords : Infinity)
    return taken
  }

  async settle(record: Known, verdict: Verdict): Promise<void> {
    const { worker } = record.lock!
    expect(await worker.settle(verdict, String(this.records.indexOf(record)))).toBe('NONE')
    record.lock = verdict === 'renew' ? { worker, endMs: this.leader.time.nowMs + LOCK_MS } : undefined
    if (verdict === 'accept' || verdict === 'reject') record.verdict = verdict
  }

  #heldBy(worker: Worker | undefined): Known[] {
    return this.records.filter(({ lock }) => lock !== undefined && lock.worker === worker)
  }
}

test('every record is eventually accepted or dead-lettered correctly, despite random member actions and leader changes', async () => {
  const configs = [fc.constantFrom('none', 'key'), fc.constantFrom('none', 'linear')] as const
  await fc.assert(
    fc.asyncProperty(...configs, fc.array(step, { maxLength: 80, size: 'max' }), async (ordering, backoff, steps) => {
      const model = new Model(ordering, backoff)
      const { leader, records } = model
      for (const next of steps) await model.play(next)
      for (let idle = 0; idle < 3; idle++) {
        await model.pass(50_000)
        const take = (): Promise<Known[]> => model.fetch(model.workers[0]!, { maxRecords: 500, isExact: false })
        for (let taken = await take(); taken.length > 0; taken = await take())
          for (const record of taken) await model.settle(record, 'accept')
      }
      const dead = leader.letters.map(({ headers }) => Number(headers[2]!.value!.toString()))
      expect(dead.sort((left, right) => left - right)).toEqual(
        [...records.keys()].filter((offset) => records[offset]!.verdict !== 'accept')
      )
      expect(
        records.filter(
          ({ verdict, deliveries, uncounted }) => verdict === undefined && deliveries - uncounted !== LIMIT
        )
      ).toEqual([])
      expect(leader.states.of(leader.key)).toMatchObject({ startOffset: records.length, deliveryCompleteCount: 0 })
    }),
    { numRuns: 300 }
  )
})
