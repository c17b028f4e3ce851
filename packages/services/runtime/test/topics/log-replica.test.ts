import { expect, test } from '@jest/globals'
import { silentLogger } from '@gregor/base'
import fc from 'fast-check'
import { isSameTerm, LogReplica, type PartitionLog, type Term, type TextRecord, Unavailable } from '../../src/index.ts'

const noop = { key: 'noop', value: null }

/** After a timeout, a write stays in the log, and is committed together with the next one. */
class FlakyLog implements PartitionLog {
  readonly records: TextRecord[] = []
  current: Term = { topicId: 'id', leader: 1, epoch: 0 }
  timesOut = false
  #committed = 0

  async term() {
    return this.current
  }

  async end() {
    return this.#committed
  }

  async read(_: Term, from: number, waitMs: number) {
    if (waitMs > 0) await new Promise(() => {})
    const records = this.records.map((record, offset) => ({ ...record, offset, timestamp: 0 }))
    return { records: records.slice(from, this.#committed), next: this.#committed }
  }

  async append(term: Term, records: readonly TextRecord[]) {
    if (!isSameTerm(this.current, term)) throw new Unavailable('its leader has changed')
    this.records.push(...records)
    if (this.timesOut && records[0] !== noop) throw new Unavailable('the write timed out')
    return (this.#committed = this.records.length)
  }

  elect(leader: number): void {
    this.current = { ...this.current, leader, epoch: this.current.epoch + 1 }
  }
}

class Counter {
  last = 0

  apply({ value }: TextRecord): undefined {
    if (value !== null) this.last = Number(value)
  }
}

function replicaOf(log: PartitionLog, nodeId: number): LogReplica<Counter> {
  const scheduler = { defer: queueMicrotask, after: () => ({ cancel() {} }) }
  const clock = { monotonicMs: () => 0, wallMs: () => 0 }
  const ports = { nodeId, log, clock, scheduler, logger: silentLogger, stopping: new AbortController().signal }
  const busy = () => new Unavailable('busy')
  return new LogReplica(ports, { topic: 'counter', service: 'a test', emptyState: () => new Counter(), noop, busy })
}

const increment = ({ last }: Counter) => ({ records: [{ key: 'last', value: String(last + 1) }], result: last + 1 })

test('a counter never repeats or skips a number, whatever times out and whoever is elected', async () => {
  const node = fc.constantFrom(1, 2)
  const step = fc.record({ node, timesOut: fc.boolean(), elected: fc.option(node, { freq: 2 }), isEarly: fc.boolean() })
  const property = fc.asyncProperty(fc.array(step, { maxLength: 30, size: 'max' }), async (steps) => {
    const log = new FlakyLog()
    const replicas = [replicaOf(log, 1), replicaOf(log, 2)]
    const acknowledged: number[] = []
    for (const { node: id, timesOut, elected, isEarly } of steps) {
      log.timesOut = timesOut
      if (elected !== null && isEarly) log.elect(elected)
      const isUndisturbed = log.current.leader === id && !timesOut && (isEarly || elected === null)
      const decide = (state: Counter) => {
        if (elected !== null && !isEarly) log.elect(elected)
        return increment(state)
      }
      const commits = [0, 1].map(() => replicas[id - 1]!.commit(decide))
      for (const outcome of await Promise.allSettled(commits)) {
        if (outcome.status === 'fulfilled') acknowledged.push(outcome.value)
        else if (isUndisturbed || !(outcome.reason instanceof Unavailable)) throw outcome.reason
      }
    }
    const written = log.records.flatMap(({ value }) => (value === null ? [] : Number(value)))
    expect(written).toEqual(written.map((_, index) => index + 1))
    expect(written.filter((number) => acknowledged.includes(number))).toEqual(acknowledged)
  })
  await fc.assert(property, { seed: 1, numRuns: 200 })
})

test('a decision without records writes nothing, not even a no-op', async () => {
  const log = new FlakyLog()
  expect(await replicaOf(log, 1).commit(() => ({ records: [], result: 'same' }))).toBe('same')
  expect(log.records).toEqual([])
})

test('gives up if other records arrive during every decision', async () => {
  const log = new FlakyLog()
  const replica = replicaOf(log, 1)
  const overtaken = async (state: Counter) => {
    await log.append(log.current, [noop])
    await replica.catchUp()
    return increment(state)
  }
  await expect(replica.commit(overtaken)).rejects.toThrow('busy')
  expect(log.records.filter((record) => record !== noop)).toEqual([])
})
