import { expect, test } from '@jest/globals'
import { seededRandom } from '../../../../../../test/support/seeded-random.ts'
import { type ConnectRecord, type ReadMark, readOfHeaders } from '../../../src/kit/index.ts'
import type { PlacedRecord } from '../../../src/runtime/output-topics.ts'
import { OpenReads, OwedMarks } from '../../../src/runtime/source/read-marks.ts'
import type { StateRecord } from '../../../src/runtime/stored-offsets.ts'

/** A source's runtime for one topic with three partitions, which keeps nothing but its state between records. */
class Topic {
  readonly partitions: (number | undefined)[][] = [[], [], []]
  readonly #state = new Map<string, string>()

  async send(id: number | undefined, read: ReadMark | undefined, fate: 'written' | 'filtered' | 'lost') {
    const marks = new OwedMarks(this.#state)
    const given: ConnectRecord = {
      topic: 't',
      keySchema: null,
      key: null,
      valueSchema: null,
      value: null,
      ...(read && { read })
    }
    const { read: mark } = marks.addTo(given)
    if (fate !== 'written') marks.keep({ ...given, ...(mark && { read: mark }) }, fate === 'lost')
    for (const record of marks.takeState()) this.#store(record)
    if (fate !== 'written') return undefined
    const partition = (id ?? 0) % 3
    const marked = mark && { headers: marks.headersOf('t', []), read: { source: 't', mark } }
    let placed: PlacedRecord = { topic: 't', partition, key: null, value: null, timestamp: 0, bytes: 0, ...marked }
    const reads = new OpenReads(this.#state, async () => ({
      topicId: 'id',
      starts: this.partitions.map(({ length }) => length)
    }))
    if (reads.concerns(placed)) {
      const [record, state] = reads.mark(placed, await reads.readOf(placed))
      placed = record
      this.#store(state)
    }
    this.partitions[partition]!.push(id)
    return readOfHeaders(placed.headers)?.range
  }

  #store({ key, value }: StateRecord): void {
    const name = String(key).slice('read:'.length)
    if (value === null) this.#state.delete(name)
    else this.#state.set(name, String(value))
  }
}

test.each([1, 2, 3, 4, 5])(
  'a complete range has exactly the rows of its table, across restarts and lost records (seed %i)',
  async (seed) => {
    const random = seededRandom(seed)
    const topic = new Topic()
    let rows: number[] = []
    let nextId = 0
    let completeCount = 0
    const send: Topic['send'] = async (...record) => {
      const range = await topic.send(...record)
      if (!range?.isComplete) return range
      const mentioned = topic.partitions.flatMap((log, partition) => log.slice(range.starts[partition]))
      expect(new Set(mentioned.filter((id) => id !== undefined))).toEqual(new Set(rows))
      completeCount++
      return range
    }
    for (let step = 0; step < 300; step++) {
      const choice = random.int(10)
      if (choice < 6) {
        rows.push(nextId)
        await send(nextId++, undefined, 'written')
      } else if (choice < 7 || rows.length < 2) {
        rows = []
        await send(undefined, { isFirst: true, isLast: true }, random.int(2) === 0 ? 'filtered' : 'written')
      } else {
        // The topic never hears of this delete.
        rows.splice(random.int(rows.length), 1)
        const count = choice === 7 ? random.int(rows.length) : rows.length
        for (const [at, id] of rows.slice(0, count).entries())
          await send(
            id,
            { isFirst: at === 0, isLast: at === rows.length - 1 },
            random.int(12) === 0 ? 'lost' : 'written'
          )
      }
    }
    expect(completeCount).toBeGreaterThan(40)
  }
)
