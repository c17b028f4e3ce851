// Tests the port allocator that other tests use. A bug in the allocator would make those tests fail intermittently.
import { expect, test } from '@jest/globals'
import { portProblem } from '@gregor/server'
import { portStep } from '../../packages/apps/server/src/host/port-step.ts'
import { freePortRange, freePorts, freePortsOfHost, freePortWithPeerPort } from '../support/brokers/ports.ts'

test('a port is never handed out twice and comes from a block that no other test file can take', async () => {
  const [singles, first] = await Promise.all([freePorts(150), freePortRange(3)])
  const ports = [...singles, first, first + 1, first + 2]
  expect(new Set(ports).size).toBe(153)
  for (const block of new Set(ports.map((port) => port - (port % 100)))) {
    expect(await portProblem('127.0.0.1', block)).toBe('EADDRINUSE')
  }
})

test('the processes of a host get consecutive ports', async () => {
  const listeners = await Promise.all(Array.from({ length: 12 }, () => freePortsOfHost(3)))
  expect(portStep([listeners])).toBe(1)
})

test('a derived inter-node port is below the ephemeral port range', async () => {
  for (let count = 0; count < 5; count++) expect((await freePortWithPeerPort()) + 10_000).toBeLessThan(32_768)
})
