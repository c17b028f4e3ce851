import { expect, test } from '@jest/globals'
import { silentLogger } from '@gregor/base'
import { warnOfRefusedClients } from '../../../src/io/network/unexpected-clients.ts'

test('repeated rejections of one node are logged once a minute, but a rejection of another node is logged immediately', () => {
  const lines: unknown[] = []
  let nowMs = 0
  const warn = warnOfRefusedClients({
    port: 19_092,
    logger: { ...silentLogger, warn: (fields, message) => void lines.push([fields, message]) },
    clock: { monotonicMs: () => nowMs, wallMs: () => nowMs }
  })
  const refuse = (client: string): void => warn({ client, reason: 'no node', what: 'is a stranger' })
  for (let port = 40_000; port < 40_010; port++, nowMs += 1000) refuse(`10.0.0.1:${port}`)
  refuse('10.0.0.2:40000')
  nowMs = 60_000
  refuse('10.0.0.1:50000')
  const message = expect.stringMatching(/^rejected a connection to port 19092, .*: the client is a stranger$/)
  expect(lines).toEqual([
    [{ client: '10.0.0.1:40000' }, message],
    [{ client: '10.0.0.2:40000' }, message],
    [{ client: '10.0.0.1:50000', suppressed: 9 }, message]
  ])
})
