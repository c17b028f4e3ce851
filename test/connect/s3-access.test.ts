import { createServer, type IncomingHttpHeaders } from 'node:http'
import { text } from 'node:stream/consumers'
import { afterAll, expect, test } from '@jest/globals'
import { awsCredentialsFor } from '../../packages/services/connect/src/api/io/aws-credentials.ts'
import { loadSink, runSink } from './support/file-sink.ts'
import { closeReceivers, listen } from './support/webhook-receiver.ts'

afterAll(closeReceivers)

const ROLE = 's3.credentials.provider.sts.role.arn'
const arn = 'arn:aws:iam::123456789012:role/lake'
const ownKey = { 'aws.access.key.id': 'OWN', 'aws.secret.access.key': 'own-secret' }
const xml = (fields: Record<string, string>) =>
  Object.entries(fields)
    .map(([name, value]) => `<${name}>${value}</${name}>`)
    .join('')

/** One server is the store, its token service, and the service from which a container gets its role. */
async function start(config: Record<string, string>, isRoleAllowed = false) {
  const seen: { what: string; signer: string | undefined; headers: IncomingHttpHeaders; body: string }[] = []
  const server = createServer((request, response) => {
    const { method, url, headers } = request
    void text(request).then((body) => {
      const what = url === '/container' ? 'container' : method!
      seen.push({ what, signer: /Credential=(\w+)/.exec(headers.authorization ?? '')?.[1], headers, body })
      if (what === 'container') return response.end('{"AccessKeyId":"BROKER","SecretAccessKey":"s","Token":"t"}')
      if (what === 'GET') return response.end(xml({ ListBucketResult: xml({ IsTruncated: 'false' }) }))
      if (what === 'PUT') return response.writeHead(200, { etag: '"1"' }).end()
      if (body.includes('forbidden')) return response.writeHead(403).end(xml({ Code: 'AccessDenied' }))
      return response.end(xml({ AccessKeyId: 'ROLE', SecretAccessKey: 's', SessionToken: 'role-token' }))
    })
  })
  const url = `http://127.0.0.1:${await listen(server)}`
  const given = { 'store.url': url, 's3.bucket.name': 'lake', 'file.max.records': '1', format: 'json', ...config }
  const { sink, context } = await loadSink('s3-sink', given)
  const environment = { AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/container` }
  const guard = {
    ...context.guard,
    ...(isRoleAllowed && { awsCredentials: { source: 'container' as const, environment } })
  }
  return {
    seen,
    validate: () => sink.validate({ ...context, guard }),
    write: () => runSink(sink, { ...context, guard }, [{ value: 1 }]),
    calls: () => [...new Set(seen.map(({ what, signer }) => `${what} ${signer ?? 'unsigned'}`))]
  }
}

test('a role is assumed with the access key, and objects are encrypted with the KMS key', async () => {
  const { seen, write, calls } = await start({
    ...ownKey,
    [ROLE]: arn,
    's3.credentials.provider.sts.role.external.id': 'a&b',
    's3.ssea.name': 'aws:kms',
    's3.sse.kms.key.id': 'alias/lake'
  })
  await write()
  expect(calls()).toEqual(['POST OWN', 'GET ROLE', 'PUT ROLE'])
  expect(Object.fromEntries(new URLSearchParams(seen[0]!.body))).toEqual({
    Action: 'AssumeRole',
    Version: '2011-06-15',
    RoleArn: arn,
    RoleSessionName: 'gregor',
    ExternalId: 'a&b'
  })
  expect(seen.at(-1)!.headers).toMatchObject({
    authorization: expect.stringContaining('x-amz-server-side-encryption-aws-kms-key-id'),
    'x-amz-security-token': 'role-token',
    'x-amz-server-side-encryption': 'aws:kms',
    'x-amz-server-side-encryption-aws-kms-key-id': 'alias/lake'
  })
})

test('validation names a role that cannot be assumed', async () => {
  const { validate } = await start({ ...ownKey, [ROLE]: `${arn}-forbidden` })
  expect(await validate()).toEqual([
    { key: ROLE, message: expect.stringMatching(/lake-forbidden cannot be assumed.*403 AccessDenied/) }
  ])
})

test.each([{}, { [ROLE]: arn }])(
  'without an access key, nothing is sent unless the broker allows it: %j',
  async (config) => {
    const { validate, seen } = await start(config)
    expect(await validate()).toEqual([
      { key: 'aws.access.key.id', message: expect.stringContaining('connect.s3.credentials') }
    ])
    expect(seen).toEqual([])
  }
)

test.each([
  [{}, ['container unsigned', 'GET BROKER', 'PUT BROKER']],
  [{ [ROLE]: arn }, ['container unsigned', 'POST BROKER', 'GET ROLE', 'PUT ROLE']],
  [ownKey, ['GET OWN', 'PUT OWN']]
])("if the broker allows it, the broker's role replaces a missing access key: %j", async (config, expected) => {
  const { write, calls } = await start(config, true)
  await write()
  expect(calls()).toEqual(expected)
})

test('a broker gives its credentials only to an S3 sink without an access key', () => {
  const bucket = { 's3.bucket.name': 'lake' }
  expect(awsCredentialsFor(bucket, 'container')).toMatchObject({ source: 'container' })
  expect(awsCredentialsFor(bucket, 'none')).toBeUndefined()
  expect(awsCredentialsFor({ ...bucket, ...ownKey }, 'container')).toBeUndefined()
  expect(awsCredentialsFor({ 'webhook.url': 'http://localhost' }, 'container')).toBeUndefined()
})
