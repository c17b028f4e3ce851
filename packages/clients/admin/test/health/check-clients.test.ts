import { expect, test } from '@jest/globals'
import { checkGroups } from '../../src/health/check-clients.ts'
import type { GroupFacts } from '../../src/health/facts.ts'
import { facts } from './support.ts'

const worst = { topic: 'mails', partition: 1 }
const idle: GroupFacts = { id: 'mailer', state: 'Stable', lag: 0, lagSeconds: 0, worst: null, growth: 0 }
const unplaced = { lag: 500, lagSeconds: 3600, worst, isBeyondEnd: false }

function reported(...changes: Partial<GroupFacts>[]): string[] {
  const items = changes.map((change) => ({ ...idle, ...change }))
  const { observations, unknown } = checkGroups({ ...facts(), groups: { value: { items, missing: [] } } })
  const found = observations.filter((observation) => observation !== false)
  return [
    ...found.map(({ condition, title, detail }) => `${condition}: ${title}: ${detail}`),
    ...(unknown ? [unknown] : [])
  ]
}

test.each<[Partial<GroupFacts>, RegExp]>([
  [{ lag: 500, lagSeconds: 3600, worst, isUncommitted: true }, /^group-behind: .*never committed an offset in mails-1/],
  [{ unplaced }, /^not-checked: the position of group mailer is unknown: .*up to 500 records/],
  [{ unplaced: { ...unplaced, lagSeconds: 1, isBeyondEnd: true } }, /^not-checked: .*beyond the end of the log/],
  [{ expired: 30 }, /^group-missed-records: group mailer missed up to 30 records/],
  [{ unmeasured: 1 }, /is unknown for group mailer$/]
])('a group with %j is reported', (change, text) => {
  expect(reported(change)).toEqual([expect.stringMatching(text)])
})

test('a group is not reported shortly before its first commit, or long after it was abandoned', () => {
  const abandoned = { state: 'Empty', expired: 30, unplaced: { ...unplaced, lagSeconds: 300_000 } }
  expect(reported({ unplaced: { ...unplaced, lagSeconds: 3 } }, abandoned)).toEqual([])
})

test('hundreds of groups with an unknown position produce four findings', () => {
  const found = reported(...Array.from({ length: 300 }, (_, index) => ({ id: `g${index}`, unplaced })))
  expect([found.length, found[3]]).toEqual([4, expect.stringContaining('the same applies to 296 more groups')])
})
