import type { Call } from '@gregor/admin'
import * as s from '@gregor/admin/schema'
import { ErrorCode } from '@gregor/protocol'
import { nodeCall } from '@gregor/runtime/calls'
import { expect, test } from '@jest/globals'
import { allow, authorizer } from '../../../../broker/kafka-api/test/support/acls.ts'
import { type CallContext, json, permissions } from '../../src/index.ts'
import { route, serve } from '../support/served-node.ts'

const who = (name: string, runsOn: Call['runsOn'], permission: Call['permission']) =>
  nodeCall({
    name,
    runsOn,
    permission,
    input: s.object({}),
    result: s.string(),
    run: ({ caller }: CallContext) => caller.principal
  })
const forUsers = who('users', 'any broker', { cluster: 'Describe' })
const forBrokers = who('brokers', 'any broker', 'brokers')
const ofController = who('controller', 'controller', {})
const loadCalls = async () => [forUsers, forBrokers, ofController]

test('a client cannot reach a call, and the receiver checks the permission even if the sender does not', async () => {
  const unchecked = route('GET /{name}', async ({ caller, param }) => {
    const { body } = await caller.askBroker(1, { method: 'POST', url: `/calls/${param('name')}`, body: '{}' })
    return json(JSON.parse(body.toString()))
  })
  const { ask, status, harness } = await serve([unchecked], {
    loadCalls,
    config: { 'authorizer.class.name': authorizer }
  })
  expect((await ask('/users')).json).toMatchObject({ failure: { status: 403 } })
  allow(harness, permissions.cluster.describe, permissions.cluster.alter)
  expect((await ask('/users')).json).toEqual({ result: 'User:ANONYMOUS' })
  expect((await ask('/brokers')).json).toMatchObject({ failure: { status: 403 } })
  expect(await status('/calls/users', { json: {} })).toBe(404)
})

test('a missing permission is a KafkaError, like that of a Kafka request', async () => {
  const codeOf = route('GET /code', async ({ caller }) =>
    json(await caller.call(forUsers, {}).catch((error: unknown) => (error as { code: number }).code))
  )
  const { ask } = await serve([codeOf], { loadCalls, config: { 'authorizer.class.name': authorizer } })
  expect((await ask('/code')).json).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
})

test('a node that serves no clients runs only the calls for the controller, and loads no routes', async () => {
  const loadRoutes = () => Promise.reject(new Error('the routes were loaded'))
  const { self } = (await serve([], { loadCalls, loadRoutes, whyNotServing: () => 'no quorum' })).service.node
  expect(await self.call(ofController, {})).toBe(self.principal)
  await expect(self.call(forBrokers, {})).rejects.toMatchObject({
    message: expect.stringContaining('no quorum'),
    retriable: true
  })
})

test('a client is told the reason if a node is too old', async () => {
  const { ask } = await serve([route('GET /new', async ({ caller }) => json(await caller.call(forUsers, {})))])
  expect((await ask('/new')).json).toMatchObject({ error_code: 503, reason: 'too-old', fields: { node: 1 } })
})
