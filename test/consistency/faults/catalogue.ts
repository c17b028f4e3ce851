import type { SeededRandom } from '@gregor/simulator'
import { setTimeout as pause } from 'node:timers/promises'
import { type Cause, cutOff, down } from '../../support/brokers/health-watch.ts'
import type { Fault, Trial } from '../run/site.ts'
import type { Links } from './links.ts'
import type { Operator } from './operator.ts'

/** The operations that a fault can perform on local broker processes. */
interface Scene extends Trial {
  readonly operator: Operator
  readonly links: Links
}

interface SceneFault {
  readonly kind: string
  strike(scene: Scene): Promise<void>
}

const minuteMs = 60_000
/**
 * The maximum size of a clock jump in each direction. These jumps must not cause errors. Brokers accept timestamps up
 * to an hour ahead (`message.timestamp.after.max.ms`), and they remember idle producers for a day
 * (`producer.id.expiration.ms`).
 */
const jumpMs = { back: 50 * minuteMs, ahead: 12 * 60 * minuteMs }

const seconds = (random: SeededRandom, least: number, most: number) => pause(1000 * random.between(least, most))
const hold = (scene: Scene, cause: Cause, least: number, most: number) =>
  scene.hold(cause, 1000 * scene.random.between(least, most))
const anyLeader = ({ operator, random }: Scene) => operator.observer.leaderOf(random.int(operator.observer.partitions))

async function anyFollower(scene: Scene): Promise<number> {
  const leader = await anyLeader(scene)
  return scene.random.pick(scene.operator.ids.filter((id) => id !== leader))!
}

/** Kills several brokers simultaneously with SIGKILL, and restarts them after a delay. */
async function bounce(scene: Scene, ids: readonly number[]): Promise<void> {
  const { operator } = scene
  await Promise.all(ids.map((id) => operator.kill(id)))
  await hold(scene, down(...ids), 0.5, 4)
  await Promise.all(ids.map((id) => operator.start(id)))
}

async function freeze(scene: Scene, id: number): Promise<void> {
  const { operator } = scene
  operator.freeze(id)
  await hold(scene, down(id), 1, 13)
  operator.thaw(id)
}

/** Isolates a broker from the other brokers. Clients can still reach every broker. */
async function isolate(scene: Scene, id: number): Promise<void> {
  const { links } = scene
  links.changeAround(id, { held: true })
  await hold(scene, cutOff(id), 3, 14)
  links.changeAround(id, { held: false })
}

/** Returns two random brokers. */
function anyPair({ operator, random }: Scene): readonly [number, number] {
  const one = random.pick(operator.ids)!
  return [one, random.pick(operator.ids.filter((id) => id !== one))!]
}

const faults: readonly SceneFault[] = [
  { kind: 'kill the leader', strike: async (scene) => bounce(scene, [await anyLeader(scene)]) },
  { kind: 'kill a follower', strike: async (scene) => bounce(scene, [await anyFollower(scene)]) },
  { kind: 'kill the controller', strike: async (scene) => bounce(scene, [await scene.operator.activeController()]) },
  { kind: 'kill two', strike: (scene) => bounce(scene, anyPair(scene)) },
  { kind: 'kill all', strike: (scene) => bounce(scene, scene.operator.ids) },
  {
    kind: 'chase the leader, 5 kills',
    async strike(scene) {
      const partition = scene.random.int(scene.operator.observer.partitions)
      for (let round = 0; round < 5; round++) {
        const leader = await scene.operator.observer.leaderOf(partition)
        await scene.operator.kill(leader)
        if (round === 0) await scene.hold(down(leader))
        await scene.writesGoOn(3000)
        await scene.operator.start(leader)
        await scene.writesGoOn(10_000)
      }
    }
  },
  { kind: 'freeze the leader', strike: async (scene) => freeze(scene, await anyLeader(scene)) },
  { kind: 'freeze a follower', strike: async (scene) => freeze(scene, await anyFollower(scene)) },
  { kind: 'freeze the controller', strike: async (scene) => freeze(scene, await scene.operator.activeController()) },
  {
    kind: 'restart',
    async strike(scene) {
      const { operator, random } = scene
      const id = random.pick(operator.ids)!
      await operator.stop(id)
      await scene.hold(down(id))
      await operator.start(id)
    }
  },
  {
    kind: 'delay one broker',
    async strike(scene) {
      const { links, operator, random } = scene
      const id = random.pick(operator.ids)!
      // The health engine does not report short delays, because brokers in different regions have them all the time.
      links.changeAround(id, { delayMs: scene.isWatched ? 1000 : random.skewed(20, 1000) })
      await hold(scene, cutOff(id), 4, 10)
      links.changeAround(id, { delayMs: 0 })
    }
  },
  {
    kind: 'cut one way',
    async strike(scene) {
      const [from, to] = anyPair(scene)
      scene.links.change(from, to, { held: true })
      await hold(scene, cutOff(from, to), 3, 14)
      scene.links.change(from, to, { held: false })
    }
  },
  {
    kind: 'cut a pair, half-open',
    async strike(scene) {
      const [one, other] = anyPair(scene)
      for (const [from, to] of [
        [one, other],
        [other, one]
      ] as const) {
        scene.links.change(from, to, { held: true })
      }
      await hold(scene, cutOff(one, other), 3, 14)
      scene.links.reset(one, other)
      scene.links.change(one, other, { held: false })
      scene.links.change(other, one, { held: false })
    }
  },
  { kind: 'isolate the leader', strike: async (scene) => isolate(scene, await anyLeader(scene)) },
  { kind: 'isolate the controller', strike: async (scene) => isolate(scene, await scene.operator.activeController()) },
  {
    // The health engine is not required to report this fault. Brokers reconnect immediately, so no state lasts long
    // enough to report.
    kind: 'reset storm',
    async strike(scene) {
      for (let round = 0; round < 20; round++) {
        scene.links.reset(...anyPair(scene))
        await seconds(scene.random, 0.02, 0.4)
      }
    }
  },
  {
    kind: 'fail syncs',
    async strike(scene) {
      const { operator } = scene
      const id = await anyLeader(scene)
      await operator.failSyncs(id)
      await hold(scene, down(id), 0, 2)
      await operator.start(id)
    }
  },
  {
    kind: 'jump of a clock',
    async strike(scene) {
      const { operator, random } = scene
      const id = random.pick(operator.ids)!
      await operator.setClock(id, Math.round(random.between(-jumpMs.back, jumpMs.ahead)))
      await hold(scene, { conditions: ['clock-skew'], brokers: [id], isAnyEnough: true }, 2, 8)
      await operator.setClock(id, 0)
    }
  },
  {
    kind: 'wipe a disk',
    async strike(scene) {
      const { operator, random } = scene
      const id = random.pick(operator.ids)!
      await operator.kill(id)
      await operator.wipe(id)
      await hold(scene, down(id), 0, 2)
      await operator.start(id)
    }
  }
]

const fullDisk: SceneFault = {
  kind: 'fill a disk',
  // The broker exits if it cannot write its metadata log.
  strike: (scene) =>
    scene.operator.fillDisk((id) =>
      hold(scene, { conditions: ['disk-short', 'disk-low', 'broker-not-ready', 'broker-down'], brokers: [id] }, 2, 6)
    )
}

/** Returns the faults that this environment supports. */
export function faultsFor(operator: Operator, links: Links): readonly Fault[] {
  const all = operator.hasSmallDisk ? [...faults, fullDisk] : faults
  return all.map((fault) => ({
    kind: fault.kind,
    strike: (trial) => fault.strike({ ...trial, operator, links })
  }))
}
