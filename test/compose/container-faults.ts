import { setTimeout as pause } from 'node:timers/promises'
import type { SeededRandom } from '@gregor/simulator'
import { until } from '../support/until.ts'
import type { Observer } from '../consistency/faults/observer.ts'
import type { Fault } from '../consistency/run/site.ts'
import type { ComposeCluster } from './compose-cluster.ts'

const seconds = (random: SeededRandom, least: number, most: number) => pause(1000 * random.between(least, most))

const succeeds = (done: Promise<unknown>): Promise<boolean> =>
  done.then(
    () => true,
    () => false
  )

function shuffled<Item>(items: readonly Item[], random: SeededRandom): Item[] {
  const left = [...items]
  return items.map(() => left.splice(random.int(left.length), 1)[0]!)
}

/** Returns the faults that can be injected into containers. */
export function containerFaults(cluster: ComposeCluster, observer: Observer): readonly Fault[] {
  const { docker, container } = cluster
  const ids = cluster.layout.brokers.map(({ id }) => id)
  const anyLeader = (random: SeededRandom): Promise<number> => observer.leaderOf(random.int(observer.partitions))
  /** Starts the brokers one at a time, in random order and with delays. */
  const startAll = async (random: SeededRandom): Promise<void> => {
    for (const id of shuffled(ids, random)) {
      await docker('start', container(id))
      await seconds(random, 0, 2)
    }
  }
  return [
    {
      kind: 'kill the leader',
      async strike({ random }) {
        const id = await anyLeader(random)
        await docker('kill', '--signal', 'KILL', container(id))
        await seconds(random, 0.5, 3)
        await docker('start', container(id))
      }
    },
    {
      kind: 'pause the leader',
      async strike({ random }) {
        const id = await anyLeader(random)
        // Docker fails immediately if it cannot freeze a process that is waiting for disk I/O, so retry the command.
        await until('Docker pauses a container', () => succeeds(docker('pause', container(id))))
        await seconds(random, 1, 8)
        await docker('unpause', container(id))
      }
    },
    {
      kind: 'disconnect the leader',
      async strike({ random }) {
        const id = await anyLeader(random)
        await docker('network', 'disconnect', '--force', cluster.network, container(id))
        await seconds(random, 2, 8)
        await docker('network', 'connect', '--alias', `gregor-${id}`, cluster.network, container(id))
      }
    },
    {
      kind: 'stop without grace',
      async strike({ random }) {
        const id = random.pick(ids)!
        await docker('stop', '--time', '0', container(id))
        await docker('start', container(id))
      }
    },
    {
      kind: 'restart',
      async strike({ random }) {
        await docker('restart', '--time', '30', container(random.pick(ids)!))
      }
    },
    {
      kind: 'lose a volume',
      async strike({ random }) {
        const id = random.pick(ids)!
        await cluster.lose(id)
        await seconds(random, 0, 2)
        await cluster.up([id])
      }
    },
    {
      kind: 'cold start in random order',
      async strike({ random }) {
        await Promise.all(ids.map((id) => docker('kill', '--signal', 'KILL', container(id))))
        await startAll(random)
      }
    }
  ]
}
