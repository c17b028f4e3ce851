import type { AclRules } from '@gregor/metadata'
import { expect, jest, test } from '@jest/globals'
import { ClientPermissions } from '../../src/access/client-permissions.ts'
import { topic } from '../../src/access/permissions.ts'
import { RecentUses } from '../../src/access/recent-uses.ts'
import type { AuditLog } from '../../src/audit/audit-log.ts'
import type { ClientConnection } from '../../src/requests/request-context.ts'

/** Checks every name twice, and returns how often the rules were evaluated. */
function evaluationsFor(names: readonly string[]): number {
  const decide = jest.fn(() => ({ allowed: true }))
  const connection = { principal: 'User:app', remoteAddress: '127.0.0.1' } as ClientConnection
  const options = { rules: { decide } as unknown as AclRules, audit: {} as AuditLog, uses: new RecentUses(0) }
  const permissions = new ClientPermissions(connection, options)
  for (const name of [...names, ...names]) permissions.may(topic.read, name)
  return decide.mock.calls.length
}

test('caches the decisions for a consumer of 5,000 topics', () => {
  expect(evaluationsFor(Array.from({ length: 5000 }, (_, index) => `production.tenant-${index}.orders`))).toBe(5000)
})

test('does not cache megabytes of long names', () => {
  expect(evaluationsFor(Array.from({ length: 100 }, (_, index) => String(index).padEnd(30_000, '.')))).toBe(200)
})
