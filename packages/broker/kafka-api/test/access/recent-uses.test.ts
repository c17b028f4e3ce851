import { expect, test } from '@jest/globals'
import { RecentUses, type PermissionUse } from '../../src/access/recent-uses.ts'
import { topic } from '../../src/access/permissions.ts'

const hourMs = 3_600_000
const use = (name: string, atMs: number): PermissionUse => ({
  principal: 'User:alice',
  host: '10.0.0.1',
  permission: topic.write,
  name,
  atMs
})

test('remembers the last use of each permission for an hour', () => {
  const uses = new RecentUses(5)
  for (const noted of [use('a', 10), use('b', 20), use('a', 30)]) uses.note(noted)
  expect(uses.list(40)).toEqual({ sinceMs: 5, uses: [use('b', 20), use('a', 30)] })
  expect(uses.list(hourMs + 25)).toEqual({ sinceMs: 25, uses: [use('a', 30)] })
})

test('shortens the history to stay within the memory limit when many resources have long names', () => {
  const recent = new RecentUses(0)
  for (let atMs = 1; atMs <= 200; atMs++) recent.note(use(String(atMs).padEnd(30_000), atMs))
  const { sinceMs, uses } = recent.list(200)
  expect(uses.length).toBeLessThan(40)
  expect(uses.map(({ atMs }) => atMs)).toEqual(Array.from({ length: 200 - sinceMs }, (_, index) => sinceMs + 1 + index))
})
