import { expect, test } from '@jest/globals'
import { silentLogger } from '@gregor/base'
import type { ProcessEnd } from '../../src/dev/io/broker-process.ts'
import type { ProcessConfig } from '../../src/host/host-config.ts'
import { HostedBroker } from '../../src/host/hosted-broker.ts'
import type { HostProcess } from '../../src/host/io/start-process.ts'

test('the restart delay grows until the host gives up, but is reset if a process stays up long enough', async () => {
  const runsMs = [10, 10, 10, 3_600_000, ...Array<number>(10).fill(10)]
  const delays: number[] = []
  let nowMs = 0
  const startProcess = () => {
    const ended = new Promise<ProcessEnd>((resolve) =>
      setImmediate(() => {
        nowMs += runsMs.shift()!
        resolve({ code: 1, signal: null })
      })
    )
    return { ready: Promise.resolve(), ended } as HostProcess
  }
  const after = (delayMs: number, restart: () => void) => {
    delays.push(delayMs)
    restart()
    return { cancel() {} }
  }
  const clock = { monotonicMs: () => nowMs, wallMs: () => nowMs }
  const ports = { startProcess, clock, scheduler: { after, defer: queueMicrotask }, logger: silentLogger }
  await new Promise(
    (giveUp) => void new HostedBroker({ config: { nodeId: 1 } } as ProcessConfig, ports, giveUp).start()
  )
  expect(delays).toEqual([1000, 2000, 4000, 1000, 2000, 4000, 8000, 16_000, ...Array<number>(5).fill(30_000)])
})
