import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { openDiskScratch } from '../../../src/io/disk-scratch.ts'
import { Ledger, type Mention } from '../../../src/runtime/source/stale-keys/ledger.ts'
import { type Clues, Ownership } from '../../../src/runtime/source/stale-keys/ownership.ts'

const mention = (key: string, rank: number, more: Partial<Mention> = {}): Mention => ({
  identity: key.toLowerCase(),
  key,
  form: 0,
  partition: 0,
  rank,
  ...(rank === 0 && { owner: 'own' }),
  ...more
})
const open = (count: number) => new Ledger(openDiskScratch(mkdtempSync(join(tmpdir(), 'ledger-'))), count)

test('a key is stale until it is deleted or mentioned again, in whichever file it is', async () => {
  const ledger = open(100_000)
  for (const key of 'abcdefgh') ledger.add(mention(key, 0))
  ledger.add(mention('a', 0, { owner: undefined }))
  ledger.add(mention('b', 1, { partition: 1 }))
  const stale: string[] = []
  for await (const groups of ledger.groups()) {
    for (const key of 'cde') ledger.add(mention(key, 2))
    stale.push(...groups.flatMap((group) => group.stale.map(({ key }) => key)))
  }
  ledger.close()
  expect(stale.sort()).toEqual(['f', 'g', 'h'])
})

test("the twin of a stale key is the writer's last row, even if the scan reports an older one later", async () => {
  const ledger = open(1)
  const copy = (text: string) => ({ copy: ledger.keep({ value: Buffer.from(text), headers: [] }) })
  for (const one of [mention('a', 0), mention('A', 2, copy('new')), mention('A', 1, copy('old'))]) ledger.add(one)
  const values: string[] = []
  for await (const [group] of ledger.groups())
    values.push(...group!.twins.map((twin) => String(ledger.copyOf(twin).value)))
  ledger.close()
  expect(values).toEqual(['new'])
})

const origin = (table: string, db = 'db') => JSON.stringify(['p', 's', table, db])

test.each<[string, Partial<Clues>[], string[]]>([
  ['p.s.t', [{ origin: origin('t') }, { origin: origin('u') }, {}], ['own', 'other', 'unknown']],
  ['p.s.t', [{ origin: origin('t', 'shard') }], ['unknown']],
  ['p.s.t', [{ source: 'p.s.t' }, {}], ['own', 'own']],
  ['p.s.t', [{}, { source: 'p.s.u' }], ['unknown', 'other']],
  ['routed', [{}, { keyName: 'p.s.t.Key' }, { keyName: 'p.s.u.Key' }], ['unknown', 'own', 'unknown']]
])('in topic %s, the records %j are %j', (topic, records, expected) => {
  const ownership = new Ownership('p.s.t', { topic, origin: origin('t') })
  const owners = records.map((one) =>
    ownership.of({ source: undefined, origin: undefined, keyName: undefined, ...one })
  )
  expect(owners.map((owner) => ownership.settled(owner))).toEqual(expected)
})
