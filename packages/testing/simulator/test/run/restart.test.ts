import { expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import type { SimNode } from '../../src/world/sim-node.ts'
import { Stage } from '../support/stage.ts'

/** How much longer a full restart may take than the first start. Both are measured until a record is acknowledged. */
const laterMsMax = 300

/** Starts the brokers together. Returns how long it takes until one of them acknowledges a record. */
async function untilAcknowledged(stage: Stage, nodes: readonly SimNode[]): Promise<number> {
  const { time } = stage.cluster
  const startMs = time.nowMs
  for (const node of nodes) node.boot()
  for (;;) {
    for (const { id } of nodes) {
      if ((await stage.produce('t', { node: id })) === ErrorCode.NONE) return time.nowMs - startMs
    }
    await stage.pass(5)
  }
}

test.each([
  { what: 'shut down cleanly', end: (node: SimNode) => node.stop(), back: [1, 2, 3] },
  { what: 'killed', end: (node: SimNode) => node.kill(), back: [1, 2, 3] },
  { what: 'killed and one stayed down', end: (node: SimNode) => node.kill(), back: [1, 3] }
])('writes resume quickly after all brokers were $what', async ({ end, back }) => {
  const settings = { 'default.replication.factor': 3, 'min.insync.replicas': 2 }
  const stage = await Stage.start(settings, 3)
  const { nodes, time } = stage.cluster
  const firstStartMs = time.nowMs
  await stage.createTopic('t', {}, 3)
  await stage.until(() => stage.cluster.isSettled())
  for (const node of nodes) end(node)
  await stage.until(() => nodes.every(({ up }) => !up))
  const tookMs = await untilAcknowledged(
    stage,
    nodes.filter(({ id }) => back.includes(id))
  )
  expect(tookMs).toBeLessThan(firstStartMs + laterMsMax)
})
