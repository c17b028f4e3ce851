import { afterAll, beforeAll, test } from '@jest/globals'
import { activeController } from '../../support/brokers/cluster.ts'
import { retry, type TopicSpec } from './client.ts'
import { commitOffsets, expectOffsets } from './group-offsets.ts'
import { Ledger, messages } from './ledger.ts'
import { Site, type SiteOptions } from './site.ts'

const PROCEDURE_TIMEOUT_MS = 600_000

/** The context passed to a procedure's steps. */
export interface Stage {
  readonly site: Site
  /**
   * A topic with six partitions, three replicas and committed offsets from 100 groups. All procedures on the cluster
   * share this topic.
   */
  readonly orders: Ledger
  /**
   * Creates a topic with some records. After the procedure, the topic is checked together with `orders` and then
   * deleted.
   */
  readonly createTopic: (name: string, replicas: readonly number[], configs?: TopicSpec['configs']) => Promise<Ledger>
  /** Chooses the node that is killed after the procedure. Defaults to the active controller. */
  readonly killAfterwards: (id: number) => void
}

/** `pages` lists the docs/operate sections and runbooks that the test follows. */
export type Procedure = (pages: readonly string[], title: string, steps: (stage: Stage) => Promise<void>) => void

/**
 * Starts a cluster for the enclosing `describe`. Returns a function for declaring tests on that cluster. Each test
 * carries out a procedure, waits until the health engine is silent, and kills one more node. After that, the
 * cluster must still accept writes and metadata changes. It must also serve every acknowledged record and committed
 * offset.
 */
export function proceduresOn(options: () => Promise<SiteOptions> | SiteOptions = () => ({})): Procedure {
  let site: Site
  let orders: Ledger
  let count = 0

  beforeAll(async () => {
    site = await Site.start(await options())
    orders = new Ledger(site.client, 'orders', 6)
    await site.client.createTopic('orders', { partitions: 6 })
    await orders.write(messages('first', 100))
    await commitOffsets(site.client, 'orders', 0)
  }, PROCEDURE_TIMEOUT_MS)
  afterAll(() => site?.cluster.dispose())

  async function carryOut(steps: (stage: Stage) => Promise<void>): Promise<void> {
    const ledgers: Ledger[] = []
    let victim: number | undefined
    const createTopic: Stage['createTopic'] = async (name, replicas, configs = {}) => {
      const ledger = new Ledger(site.client, name)
      ledgers.push(ledger)
      await site.client.createTopic(name, { partitions: [replicas], configs })
      await ledger.write(messages('first', 100))
      return ledger
    }
    await site.untilInSync()
    await steps({ site, orders, createTopic, killAfterwards: (id) => (victim = id) })
    await site.health.untilSilent()

    victim ??= await retry('finding the active controller', () => activeController(site.cluster.layout))
    await site.kill(victim)
    for (const ledger of [orders, ...ledgers]) {
      await ledger.write(messages('last', 10))
      await ledger.check()
    }
    await expectOffsets(site.client, 'orders', 0)
    // A metadata change needs a majority of the voters.
    const change = [`configs set topic orders`, `retention.ms=${604_800_000 + ++count}`] as const
    await retry('changing a config', () => site.gregor(...change))
    if (ledgers.length > 0) await site.gregor('topics delete', ...ledgers.map(({ topic }) => topic))
    await site.start(victim)
  }

  return (pages, title, steps) => {
    test(`${pages.join(', ')}: ${title}`, () => site.explainFailure(() => carryOut(steps)), PROCEDURE_TIMEOUT_MS)
  }
}
