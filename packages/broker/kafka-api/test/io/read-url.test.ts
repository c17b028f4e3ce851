import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { readUrl } from '../../src/io/read-url.ts'

const redirects: Readonly<Record<string, string>> = { '/moved': '/keys', '/loop': '/loop', '/ftp': 'ftp://127.0.0.1/' }
const server = createServer(({ url = '', headers }, response) => {
  const location = redirects[url]
  if (headers['user-agent'] === undefined) response.writeHead(403).end()
  else if (location === undefined) response.end(url)
  else response.writeHead(301, { location }).end()
})
beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'))
afterAll(() => void server.close())

function read(path: string): Promise<string> {
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`)
  return readUrl(url, { signal: new AbortController().signal, tls: {} })
}

test('sends a User-Agent and follows a redirect', async () => {
  expect([await read('/keys'), await read('/moved')]).toEqual(['/keys', '/keys'])
})

test('rejects redirect loops and redirects to another protocol', async () => {
  await expect(read('/loop')).rejects.toThrow('redirects more than 5 times')
  await expect(read('/ftp')).rejects.toThrow('redirects from http: to ftp:')
})
