import { expect, test } from '@jest/globals'
import { noContent, type Route, Router } from '../../src/index.ts'

const routerOf = (...paths: string[]): Router =>
  new Router(paths.map((path): Route => ({ method: 'GET', path, doc: '', permission: '', handle: () => noContent })))
const router = routerOf('/', '/a/{rest*}', '/a/{name}', '/a/types', '/a/{name}/versions')

test.each([
  ['/', '/', {}],
  ['/a/types', '/a/types', {}],
  ['//a/types/', '/a/types', {}],
  ['/a/x%2Fy%20z/versions', '/a/{name}/versions', { name: 'x/y z' }],
  ['/a/..', '/a/{name}', { name: '..' }],
  ['/a/x%2Fy/z', '/a/{rest*}', { rest: 'x%2Fy/z' }]
])('the path %s matches the route %s', (path, pattern, values) => {
  const { route, params } = router.find('GET', path)
  expect([route.path, Object.fromEntries(params)]).toEqual([pattern, values])
})

test.each([
  ['GET', '/b', { status: 404 }],
  ['GET', '/a', { status: 404 }],
  ['PUT', '/a/x', { status: 405, headers: { allow: 'GET' } }],
  ['GET', '/a/100%', { status: 400 }]
])('rejects the request %s %s', (method, path, error) => {
  expect(() => router.find(method, path)).toThrow(expect.objectContaining(error))
})

test('rejects two routes with the same path', () => {
  expect(() => routerOf('/a/{x}', '/a/{y}')).toThrow('same path')
})
