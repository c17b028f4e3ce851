import { MetadataStore, sessionRecords, SESSIONS_OF_USER_MAX } from '@gregor/metadata'
import { afterEach, expect, test } from '@jest/globals'
import { TestCluster } from '../support/test-cluster.ts'

let cluster: TestCluster | undefined
afterEach(async () => {
  await cluster?.stop()
  cluster = undefined
})

const user = 'alice'

async function start() {
  const started = (cluster = new TestCluster())
  await started.start()
  await started.untilReady()
  const change = (via: number, id: string, lifetimeMs?: number) => {
    const session = lifetimeMs === undefined ? undefined : { endMs: started.time.wallMs() + lifetimeMs, proof: 'p' }
    return started.finish(started.node(via).client.changeSession({ user, id, session }, 20_000))
  }
  const has = (node: number, id: string): boolean =>
    started.node(node).image.consoleSessions.get(user, id) !== undefined
  return { started, change, has }
}

test.each(['the active controller', 'a follower'])(
  '%s that misses a logout cannot confirm its metadata until it has the logout',
  async (who) => {
    const { started, change, has } = await start()
    await change(1, 'a', 3_600_000)
    expect(started.ids.map((id) => has(id, 'a'))).toEqual([true, true, true])
    const cutOff = started.ids.find((id) => (id === started.activeId) === (who === 'the active controller'))!
    const catchUp = (timeoutMs: number) => started.finish(started.node(cutOff).catchUp(timeoutMs))
    expect(await catchUp(100)).toBe(true)
    started.network.isolate(cutOff)
    // The node has not noticed anything yet.
    expect(await catchUp(100)).toBe(false)
    await change(
      started.ids.find((id) => id !== cutOff)!,
      'a'
    )
    expect([await catchUp(3000), has(cutOff, 'a')]).toEqual([false, true])
    started.network.heal()
    expect([await catchUp(20_000), has(cutOff, 'a')]).toEqual([true, false])
  }
)

test('the controller removes expired sessions', async () => {
  const { started, change, has } = await start()
  await change(1, 'short', 1000)
  await change(1, 'long', 3_600_000)
  // A new controller looks for expired sessions at once.
  await started.time.pass(1000)
  const former = started.activeId
  await started.kill(former)
  await started.time.pass(10_000)
  const id = started.activeId
  expect([has(id, 'short'), has(id, 'long')]).toEqual([false, true])
})

test("a login beyond the limit ends only the user's oldest session", () => {
  const image = new MetadataStore()
  const open = (name: string, id: string, endMs: number) =>
    image.replay(image.appliedIndex + 1, sessionRecords(image, { user: name, id, session: { endMs, proof: 'p' } }))
  open('bob', 'older', -1)
  const ids = Array.from({ length: SESSIONS_OF_USER_MAX + 2 }, (_, index) => `s${index}`)
  for (const [index, id] of ids.entries()) open(user, id, index)
  expect(ids.filter((id) => image.consoleSessions.get(user, id) === undefined)).toEqual(['s0', 's1'])
  expect(image.consoleSessions.get('bob', 'older')).toBeDefined()
})
