import type { Call, Failure } from '@gregor/admin'
import * as s from '@gregor/admin/schema'
import { KafkaError } from '@gregor/client'
import { brokerPrincipal } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import { callNameIn, type CallPorts, nodeCall, type NodeCall, replyTo, sendCall } from '../../src/calls/index.ts'

type User = CallPorts['user']
interface Context {
  readonly node: number
  readonly caller: User
}

const user = (principal: string, allowed = true): User => ({
  principal,
  may: () => allowed,
  require: () => {
    if (!allowed) throw new Error('denied')
  }
})
const broker = user(brokerPrincipal)

/** Broker 1 sends. Broker 3 is of the previous release, 4 is down, 5 is fenced, and 9 is a dedicated controller. */
function send<Input, Result>(
  call: Call<Input, Result> & NodeCall<Context>,
  input: NoInfer<Input>,
  { caller = user('User:alice'), controllerId = 9 } = {}
): Promise<Result> {
  const leaders = [2, 1, 2, -1].map((leader) => ({ leader }))
  const ports: CallPorts = {
    nodeId: 1,
    image: {
      brokers: new Map([1, 2, 3, 4, 5].map((id) => [id, { id, fenced: id === 5 }])),
      topicByName: (name: string) => (name === 'orders' ? { partitions: leaders } : undefined)
    } as unknown as CallPorts['image'],
    user: caller,
    controllerId: () => controllerId,
    coordinatorOf: async (group) => Number(group),
    async post(node, as, { url, body }) {
      expect(callNameIn(url)).toBe(call.name)
      if (node === 3) return { status: 404, body: Buffer.from('{"message":"There is nothing here."}') }
      if (node === 4) throw new KafkaError('Broker 4 did not respond.')
      const context = { node, caller: as === 'user' ? caller : broker }
      const reply = await replyTo(call, context, Buffer.from(body), (error) => error as Failure)
      return { status: 200, body: Buffer.from(JSON.stringify(reply)) }
    }
  }
  return sendCall(ports, call, input)
}

const whoRuns = (runsOn: Call['runsOn'], permission: Call['permission'] = { cluster: 'Describe' }) =>
  nodeCall({
    name: 'test.who runs/it',
    runsOn,
    permission,
    input: s.object({ broker: s.optional(s.integer()), group: s.optional(s.string()) }),
    result: s.string(),
    run: ({ node, caller }: Context) => `${caller.principal} on ${node}`
  })

test('a call runs on its node for the user, but a controller is asked in the name of the broker', async () => {
  expect(await send(whoRuns('any broker'), {})).toBe('User:alice on 1')
  expect(await send(whoRuns('named broker'), { broker: 2 })).toBe('User:alice on 2')
  expect(await send(whoRuns('coordinator'), { group: '2' })).toBe('User:alice on 2')
  expect(await send(whoRuns('controller'), {})).toBe(`${brokerPrincipal} on 9`)
  await expect(send(whoRuns('controller'), {}, { controllerId: -1 })).rejects.toThrow('no active controller')
})

test.each(['any broker', 'controller', 'leaders'] as const)('a call on %s needs its permission', async (runsOn) => {
  await expect(send(whoRuns(runsOn), {}, { caller: user('User:bob', false) })).rejects.toThrow('denied')
})

test('no user may make a call that is for brokers, whatever the ACLs allow', async () => {
  const call = whoRuns('any broker', 'brokers')
  await expect(send(call, {})).rejects.toMatchObject({ code: ErrorCode.CLUSTER_AUTHORIZATION_FAILED })
  expect(await send(call, {}, { caller: broker })).toBe(`${brokerPrincipal} on 1`)
})

test('a node that lacks the call is too old, which differs from a call that finds nothing', async () => {
  const failure = { status: 404, message: 'No such thing.', reason: 'link-refused', fields: { thing: 7 } }
  const call = { ...whoRuns('named broker'), run: () => Promise.reject(Object.assign(new Error(), failure)) }
  await expect(send(call, { broker: 3 })).rejects.toMatchObject({
    reason: 'too-old',
    fields: { node: 3 },
    retriable: false
  })
  await expect(send(call, { broker: 2 })).rejects.toMatchObject({
    code: ErrorCode.RESOURCE_NOT_FOUND,
    message: 'No such thing.',
    reason: 'link-refused',
    fields: { thing: 7 }
  })
})

const report = nodeCall({
  name: 'test.report',
  runsOn: 'leaders',
  permission: {},
  input: s.object({ topic: s.optional(s.string()), partition: s.optional(s.id()) }),
  result: s.object({ partitions: s.array(s.object(s.partitionFields)), missing: s.array(s.string()) }),
  run: ({ node }: Context) => ({ partitions: [{ topic: 'from', partition: node }], missing: [] })
})

test.each([
  [{ topic: 'orders' }, [1, 2], []],
  [{ topic: 'orders', partition: 2 }, [2], []],
  [{ topic: 'orders', partition: 3 }, [], []],
  [{}, [1, 2], [expect.stringContaining('node 3 is too old'), 'Broker 4 did not respond.']]
])('the leaders of %j are asked once each, and their lists are joined', async (input, nodes, missing) => {
  const partitions = nodes.map((partition) => ({ topic: 'from', partition }))
  expect(await send(report, input)).toEqual({ partitions, missing })
})

test('leaders cannot be selected by an unknown topic, or by a partition alone', async () => {
  await expect(send(report, { topic: 'none' })).rejects.toMatchObject({ code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION })
  await expect(send(report, { partition: 0 })).rejects.toThrow('"partition" needs "topic"')
})
