import { noMetrics, ok } from '@gregor/base'
import { parseBrokerConfig } from '@gregor/config'
import { MetadataStore } from '@gregor/metadata'
import { expect, test } from '@jest/globals'
import { ControllerCore } from '../../src/core/controller-core.ts'
import type { Operation } from '../../src/core/outcome.ts'
import { controllerMetrics } from '../../src/metrics.ts'
import { ActiveController } from '../../src/node/active-controller.ts'
import type { RaftDriver } from '../../src/raft/raft-driver.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { SettlingTime } from '../support/settling-time.ts'

/** A fake Raft node. The test decides when its proposals commit. */
class HeldRaft {
  readonly commits: (() => void)[] = []

  get nextIndex(): number {
    return this.commits.length + 1
  }

  propose(): ReturnType<RaftDriver['propose']> {
    const index = this.nextIndex
    const outcome = new Promise<'committed'>((resolve) => this.commits.push(() => resolve('committed')))
    return ok({ firstIndex: index, lastIndex: index, outcome })
  }
}

/** Creates a long-running request that takes `count` time slices. */
function sliced(count: number): Operation<string> {
  let left = count
  const next: Operation<string> = () => ({
    records: [{ type: 'cluster', clusterId: `slice ${left}` }],
    response: 'done',
    ...(--left > 0 && { rest: next })
  })
  return next
}

test('the slices of a long request are pipelined, so a slice does not wait for the previous one to commit', async () => {
  const { config } = parseBrokerConfig(new Map([['node.id', '1']]))
  const time = new SettlingTime()
  const raft = new HeldRaft()
  const active = new ActiveController({
    core: new ControllerCore(new MetadataStore(), config, 0),
    raft: raft as unknown as RaftDriver,
    clock: time,
    scheduler: time,
    random: seededRandom(),
    operationSeconds: noMetrics.histogram(controllerMetrics.operationSeconds)
  })
  const running = active.run(sliced(300))
  await time.pass(10)
  const ahead = raft.commits.length
  expect(ahead).toBeGreaterThan(50)
  expect(ahead).toBeLessThan(150)
  raft.commits[0]!()
  await time.pass(10)
  expect(raft.commits.length).toBe(ahead + 1)
  for (let index = 0; index < 300; index++) {
    raft.commits[index]!()
    await time.pass(1)
  }
  expect(await running).toEqual({ ok: true, response: 'done', index: 300 })
})
