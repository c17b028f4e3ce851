import { BrokerId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { drainMicrotasks, inCallback } from '../../src/io/microtasks.ts'
import { ControlPlane, VOTERS } from '../../src/scale/control-plane.ts'
import { createTopics, killAndAwaitFencing, setLevel, triggerSnapshots } from '../../src/scale/measure-scale.ts'
import { Meter } from '../../src/scale/meter.ts'

const ids = [1, 2, 3, 4, 5, 6, 7, 8, 9]

/** Starts three voters and six observers. Voter N is assigned the observers N + 3 and N + 6. */
async function start(level = 4, settings = {}) {
  const meter = new Meter(() => 0)
  const onEvent = meter.beforeEvent.bind(meter)
  const cluster = new ControlPlane({ settings, onEvent, afterEvent: () => {}, drain: drainMicrotasks, inCallback })
  await cluster.start(ids)
  await setLevel(cluster, level)
  await createTopics(cluster, 9)
  await cluster.pass(1_000)
  const relay = VOTERS.find((id) => id !== cluster.activeId)!
  const elapsedMs = async (work: Promise<void>): Promise<number> => {
    const startMs = cluster.time.nowMs
    await work
    return cluster.time.nowMs - startMs
  }
  return { cluster, meter, relay, elapsedMs }
}

describe('relaying', () => {
  test.each([
    { level: 4, observersMin: 6, members: 4 },
    { level: 4, observersMin: 7, members: 8 },
    { level: 3, observersMin: 6, members: 8 }
  ])(
    'gregor.quorum.relay.observers.min: with the value $observersMin and feature level $level, the controller replicates directly to $members members',
    async (given) => {
      const { cluster, meter } = await start(given.level, {
        'gregor.quorum.relay.observers.min': String(given.observersMin)
      })
      meter.take()
      await cluster.pass(2_000)
      // Each member gets ten Raft heartbeats, and each of the eight other brokers gets one session response.
      expect(meter.take().get(cluster.activeId)!.messagesSent).toBe(given.members * 10 + 8)
    }
  )

  test('the controller knows the match index of each observer, and each observer knows which node is the controller', async () => {
    const { cluster } = await start()
    const { lastIndex, members } = cluster.nodes.get(cluster.activeId)!.quorumStatus!
    expect(members.map(({ matchIndex }) => matchIndex)).toEqual(ids.map(() => lastIndex))
    expect([...cluster.nodes.values()].map(({ leaderId }) => leaderId)).toEqual(ids.map(() => cluster.activeId))
  })

  test.each(['relay', 'controller'])('all brokers learn within 30 ms that a killed %s is fenced', async (role) => {
    const { cluster, relay, elapsedMs } = await start()
    expect(await elapsedMs(killAndAwaitFencing(cluster, role === 'relay' ? relay : cluster.activeId))).toBeLessThan(30)
  })

  test.each(['frozen', 'cut off from its observer'])(
    'a relay that is %s delays a metadata change only briefly',
    async (fault) => {
      const { cluster, relay, elapsedMs } = await start()
      const observer = cluster.nodes.get(relay + 3)!
      if (fault === 'frozen') cluster.processes.get(relay)!.frozen = true
      else cluster.network.cut(relay, relay + 3)
      cluster.kill(cluster.activeId + 3)
      const { brokers } = observer.image
      const leaders = new Set<number>()
      const learns = (): boolean =>
        leaders.add(observer.leaderId) && brokers.get(BrokerId(cluster.activeId + 3))!.fenced
      expect(await elapsedMs(cluster.until(learns))).toBeLessThanOrEqual(800)
      expect([...leaders]).toEqual([cluster.activeId])
    }
  )
})

test('nodes take their snapshots at different log indexes, and a new broker catches up from a snapshot', async () => {
  const { cluster } = await start(4, { 'metadata.log.max.record.bytes.between.snapshots': '6400' })
  await triggerSnapshots(cluster, 32_000)
  const indexes = ids.map((id) => cluster.disks.get(id)!.content.snapshot!.index)
  expect(new Set(indexes).size).toBeGreaterThan(4)
  await cluster.start([10])
  expect(cluster.nodes.get(10)!.image.topics).toEqual(cluster.nodes.get(1)!.image.topics)
})
