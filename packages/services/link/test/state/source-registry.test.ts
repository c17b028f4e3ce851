import { expect, test } from '@jest/globals'
import { SourceRegistry } from '../../src/state/source-registry.ts'
import { linkWith } from '../support/state.ts'

/** `respond` returns a body, or a number for an error status. */
function registryWith(respond: (path: string, query: URLSearchParams) => unknown): SourceRegistry {
  const get = async (_link: unknown, text: string) => {
    const { pathname, searchParams } = new URL(text)
    const body = respond(pathname, searchParams)
    return { status: typeof body === 'number' ? body : 200, body: JSON.stringify(body) }
  }
  return new SourceRegistry(
    { get, importItems: async () => [], missingItems: async () => [] },
    linkWith(),
    'http://registry/'
  )
}

const versions = Array.from({ length: 2001 }, (_, id) => ({ subject: `s${id}`, version: 1, id }))

test.each([true, false])('reads all versions, and marks the soft-deleted ones (pagination: %s)', async (pages) => {
  const found = await registryWith((_, query) => {
    const all = query.has('deleted') ? versions : versions.slice(1)
    const offset = Number(query.get('offset'))
    return pages ? all.slice(offset, offset + Number(query.get('limit'))) : all
  }).versions()
  expect([...found.values()]).toEqual(versions.map((version) => ({ ...version, deleted: version.id === 0 })))
})

test('reads each subject if the registry has no list of all schemas', async () => {
  const found = await registryWith((path, query) => {
    if (path === '/subjects') return ['a/b']
    if (path === '/subjects/a%2Fb/versions') return query.get('deleted') === 'true' ? [1, 2] : [2]
    return path.startsWith('/subjects/a%2Fb/versions/') ? { subject: 'a/b', version: Number(path.at(-1)) } : 404
  }).versions()
  expect([...found.values()]).toEqual([1, 2].map((version) => ({ subject: 'a/b', version, deleted: version === 1 })))
})

test.each([
  [401, 'registry-login-refused'],
  [404, 'registry-failed'],
  [429, 'registry-failed'],
  [{ not: 'a list' }, 'registry-failed']
])('the response %j is reported as %s', async (response, code) => {
  await expect(registryWith(() => response).versions()).rejects.toMatchObject({ problem: { code } })
})
