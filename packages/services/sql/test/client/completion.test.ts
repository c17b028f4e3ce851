import { expect, test } from '@jest/globals'
import { Completer } from '../../src/client/completion.ts'

const columns = { 'DESCRIBE "bids"': ['price', 'order', 'unit price'], 'DESCRIBE "page-views"': ['page'] }

/** Requests completions at the position marked by `|`, and returns the resulting script for each choice. */
async function completed(marked: string): Promise<string[]> {
  const completer = new Completer({
    topics: async () => ['bids', 'page-views', 'secret'],
    async *run(sql) {
      const names = columns[sql as keyof typeof columns]
      if (names === undefined) throw new Error('not allowed')
      yield names.map((name) => ({ row: [JSON.stringify(name), '"BIGINT"'], isDeleted: false }))
    }
  })
  const script = marked.replace('|', '')
  const { start, end, choices } = await completer.complete(script, marked.indexOf('|'))
  return choices.map(({ text }) => script.slice(0, start) + text + script.slice(end))
}

test.each([
  ['FROM b|', ['FROM bids']],
  ['FROM pa|', ['FROM "page-views"']],
  ['FROM "page-|"', ['FROM "page-views"']],
  ['FROM tumble(b|', ['FROM tumble(bids']],
  ['SELECT pr| FROM bids', ['SELECT price FROM bids']],
  ['SELECT b.ord| FROM bids b', ['SELECT b."order" FROM bids b']],
  ['SELECT "un| FROM bids', []],
  ['FROM bids SELECT "un|', ['FROM bids SELECT "unit price"']],
  ['FROM bids; SELECT pr| FROM "page-views"', []],
  ['SELECT window_s| FROM hop(bids', ['SELECT window_start FROM hop(bids']],
  ['SELECT _of| FROM secret', ['SELECT _offset FROM secret']],
  ['sel|', ['SELECT']],
  ["SELECT 'sel|", []]
])('completes %j', async (marked, expected) => {
  expect(await completed(marked)).toEqual(expected)
})
