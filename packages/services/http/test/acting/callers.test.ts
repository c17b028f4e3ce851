import { expect, test } from '@jest/globals'
import { DescribeLogDirsApi } from '@gregor/protocol/messages/describe-log-dirs'
import { ErrorCode } from '@gregor/protocol'
import { allow, authorizer } from '../../../../broker/kafka-api/test/support/acls.ts'
import { type HttpRequest, json, noContent, permissions } from '../../src/index.ts'
import { route, serve } from '../support/served-node.ts'

const config = { 'authorizer.class.name': authorizer }

async function describeDirs({ cluster }: HttpRequest['session']): Promise<number> {
  return (await (await cluster.any()).request(DescribeLogDirsApi, { topics: [] })).errorCode
}

test("authorizes Kafka requests with the caller's current permissions, but always allows the broker's own requests", async () => {
  const dirs = route('GET /dirs', async ({ session }) => json(await describeDirs(session)))
  const { ask, harness, service } = await serve([dirs], { config })
  expect((await ask('/dirs')).json).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
  expect(await describeDirs(service.node.self.openSession())).toBe(ErrorCode.NONE)
  allow(harness, permissions.cluster.describe)
  expect((await ask('/dirs')).json).toBe(ErrorCode.NONE)
})

test('a missing permission is written to the audit log by `require`, but not by `lacks`', async () => {
  const lacks = route('GET /lacks', ({ caller }) => json(caller.lacks(permissions.topic.delete, 'orders')))
  const requires = route('GET /requires', ({ caller }) => {
    caller.require(permissions.topic.delete, 'orders')
    return noContent
  })
  const { ask, status, harness } = await serve([lacks, requires], { config })
  expect((await ask('/lacks')).json).toBe('Delete on topic orders')
  expect(JSON.stringify(harness.logger)).not.toContain('denied')
  expect(await status('/requires')).toBe(403)
  expect(JSON.stringify(harness.logger)).toContain('denied')
  allow(harness, permissions.topic.delete)
  expect(await status('/requires')).toBe(204)
})

test('closes the session when its request ends', async () => {
  let kept!: HttpRequest['session']
  const { ask } = await serve([route('GET /dirs', async ({ session }) => json(await describeDirs((kept = session))))])
  await ask('/dirs')
  await expect(describeDirs(kept)).rejects.toThrow('the request has ended')
})

test("forwards a request's caller and body but not its credentials", async () => {
  const forwarding = route('POST /at/{broker}', async (request) =>
    request.isForwarded
      ? json([request.caller.principal, await request.json(), 'authorization' in request.headers])
      : request.forward(Number(request.param('broker')))
  )
  const { ask } = await serve([forwarding])
  expect((await ask('/at/1', { json: 7, user: 'a:b' })).json).toEqual(['User:ANONYMOUS', 7, false])
  expect((await ask('/at/9', { json: 7 })).json).toEqual({
    error_code: 503,
    message: 'Broker 9 did not respond: it is not in the cluster.'
  })
})
