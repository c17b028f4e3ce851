import { InvalidInputError } from '@gregor/client'
import { expect, test } from '@jest/globals'
import { describeStarts } from '../src/groups/index.ts'
import { describeJob, pauseJob } from '../src/jobs/index.ts'
import { deleteLink, failOverLink, refusalOf } from '../src/links/index.ts'
import { restoreCluster } from '../src/recovery/operations.ts'
import type { AdminRequest, Session } from '../src/session.ts'

/** A command line whose admin server belongs to `owner`, and gives the same response to every operation. */
function commandLine(status: number, body: object, owner = 'home') {
  const requests: AdminRequest[] = []
  const session = {
    cluster: { metadata: async () => ({ clusterId: 'home' }) },
    adminAddress: { host: 'broker', port: 9644 },
    http: async (_: unknown, request: AdminRequest) => {
      if (request.url === '/v1/metadata/id')
        return { status: 200, text: JSON.stringify({ scope: { clusters: { 'kafka-cluster': owner } } }) }
      requests.push(request)
      return { status, text: JSON.stringify(body) }
    }
  } as unknown as Session
  return { session, requests }
}

test('the command line sends each field to its place in the route, and names its cluster', async () => {
  const { session, requests } = commandLine(200, {})
  const options = { from: 's3://cold', topics: ['a'], json: true }
  await restoreCluster.run(session, options)
  await pauseJob.run(session, { job: 'a/b c' })
  await deleteLink.run(session, { name: 'dr', dryRun: true })
  await describeStarts.run(session, { group: 'a', others: ['b', 'c&d'] })
  expect(requests.map(({ method, url, body }) => [method, url, body])).toEqual([
    ['POST', '/admin/v1/tier/restore', '{"from":"s3://cold","topics":["a"]}'],
    ['POST', '/admin/v1/jobs/a%2Fb%20c/pause', '{}'],
    ['DELETE', '/admin/v1/links/dr?dryRun=true', undefined],
    ['GET', '/admin/v1/private/member-starts?group=a&others=b&others=c%26d', undefined]
  ])
  for (const request of requests)
    expect(request).toMatchObject({ needsLogin: true, headers: { 'x-gregor-cluster': 'home' } })
})

test('nothing is sent to a server of another cluster, even if it would ignore the header', async () => {
  const { session, requests } = commandLine(200, {}, 'away')
  await expect(failOverLink.run(session, { name: 'dr' })).rejects.toThrow(/another cluster.*--admin$/)
  await expect(describeJob.run(session, { job: 'a' })).rejects.toThrow(/another cluster.*--admin$/)
  expect(requests).toEqual([])
})

test('an empty name is refused, because it would select another route', async () => {
  const { session, requests } = commandLine(200, {})
  await expect(describeJob.run(session, { job: '' })).rejects.toThrow(InvalidInputError)
  expect(requests).toEqual([])
})

test('status 404 means that the broker is too old only if the route is new', async () => {
  const { session } = commandLine(404, { message: 'Not here.' })
  await expect(describeStarts.run(session, { group: 'a' })).rejects.toMatchObject({ reason: 'too-old' })
  await expect(describeJob.run(session, { job: 'a' })).rejects.toMatchObject({
    message: 'Not here.',
    reason: undefined
  })
})

test('the problems of a refused link command reach the command line', async () => {
  const fields = { refusal: 'conflict', problems: [{ code: 'busy', message: 'it is busy', nextStep: 'Wait.' }] }
  const { session } = commandLine(409, { message: 'It is busy. Wait.', reason: 'link-refused', fields })
  expect(await failOverLink.run(session, { name: 'dr' }).catch(refusalOf)).toEqual(fields)
})

test('a missing login gets the advice of the command line, and another cluster is named', async () => {
  const run = (status: number, message: string) =>
    describeJob.run(commandLine(status, { message }).session, { job: 'a' })
  await expect(run(401, 'Use curl --user.')).rejects.toThrow(/^[^.]*needs a valid login.*--command-config names\.$/)
  await expect(run(421, 'This broker belongs to another cluster.')).rejects.toThrow(/another cluster.*--admin$/)
})
