// The store and the credential service are mocked on loopback.
import { afterEach, expect, test } from '@jest/globals'
import { type BrokerConfigValues, defaultBrokerConfig } from '@gregor/config'
import type { S3Bucket } from '@gregor/s3/client'
import { answer, type MockServer, mockServer, refusal } from '../../../shared/s3/test/support/mock-server.ts'
import { openTierBucket } from '../src/io/open-bucket.ts'

const keys = { 'gregor.tier.access.key.id': 'KEY', 'gregor.tier.secret.access.key': 'the-secret' }
const opened: S3Bucket[] = []
afterEach(() => opened.splice(0).forEach((bucket) => bucket.close()))

function open({ url }: MockServer, settings: Partial<BrokerConfigValues> = keys, environment = {}): S3Bucket {
  const place = { 'gregor.tier.endpoint': url, 'gregor.tier.bucket': 'cold' }
  opened.push(openTierBucket({ ...defaultBrokerConfig, ...place, ...settings }, environment))
  return opened.at(-1)!
}

test('gregor.tier.endpoint, gregor.tier.bucket, gregor.tier.region, gregor.tier.path.style: they address the request', async () => {
  const store = await mockServer(answer(204))
  await open(store, { ...keys, 'gregor.tier.region': 'auto', 'gregor.tier.path.style': true }).delete('k')
  expect(store.seen).toMatchObject([{ url: '/cold/k', headers: { authorization: expect.stringContaining('/auto/') } }])
})

test('gregor.tier.access.key.id, gregor.tier.secret.access.key: configured keys take precedence over the environment', async () => {
  const environment = { AWS_ACCESS_KEY_ID: 'ENV', AWS_SECRET_ACCESS_KEY: 'hidden', AWS_SESSION_TOKEN: 'session' }
  const store = await mockServer(answer(204))
  await open(store, keys, environment).delete('k')
  expect(store.seen[0]!.headers.authorization).toContain('Credential=KEY/')
  expect(JSON.stringify(store.seen)).not.toMatch(/the-secret|session/)
  await open(store, {}, environment).delete('k')
  expect(store.seen[1]!.headers.authorization).toContain('Credential=ENV/')
})

test('gregor.tier.credentials: an error names the selected source, or the alternatives to keys', async () => {
  const agent = await mockServer(answer(200, 'no JSON'))
  const environment = { AWS_CONTAINER_CREDENTIALS_FULL_URI: agent.url }
  await expect(open(agent, {}, environment).get('k')).rejects.toThrow('set gregor.tier.credentials to web-identity')
  await expect(open(agent, { 'gregor.tier.credentials': 'container' }, environment).get('k')).rejects.toMatchObject({
    message:
      'there are no credentials for the bucket (gregor.tier.credentials=container): the response is not valid JSON'
  })
})

test('gregor.tier.timeout.ms: a request without a response times out', async () => {
  const bucket = open(await mockServer(() => {}), { ...keys, 'gregor.tier.timeout.ms': 50 })
  await expect(bucket.get('k')).rejects.toThrow(
    '50 ms. Check its health and the network, or raise gregor.tier.timeout.ms'
  )
})

test.each([
  ['no-bucket', '/cold/. Create it, or correct gregor.tier.bucket', refusal(404, 'NoSuchBucket')],
  ['no-bucket', '(404). Check gregor.tier.endpoint', answer(404, 'Not Found')],
  ['no-bucket', 'Set gregor.tier.region=eu-west-1', answer(301, '', { 'x-amz-bucket-region': 'eu-west-1' })],
  ['forbidden', '(400 InvalidToken). Check gregor.tier.access.key.id', refusal(400, 'InvalidToken')],
  ['forbidden', 'Grant s3:PutObject, s3:GetObject, s3:DeleteObject', refusal(403, 'AccessDenied')],
  ['forbidden', 'Grant kms:GenerateDataKey and kms:Decrypt', refusal(403, 'KMS.AccessDeniedException')],
  ['full', 'Raise its quota, or shorten the retention', refusal(403, 'QuotaExceeded')]
])('every call that fails as %s advises: %s', async (reason, advice, failure) => {
  const bucket = open(await mockServer(failure))
  const body = { sizeBytes: 0, crc32c: 0, chunks: () => [] }
  for (const call of [
    () => bucket.put('k', body),
    () => bucket.get('k'),
    () => bucket.list(''),
    () => bucket.delete('k')
  ])
    await expect(call()).rejects.toMatchObject({ reason, message: expect.stringContaining(advice) })
})
