import { afterEach, expect, jest, test } from '@jest/globals'
import { mskToken } from '../../src/io/msk-token.ts'

const environment = {
  AWS_ACCESS_KEY_ID: 'AKIDEXAMPLE',
  AWS_SECRET_ACCESS_KEY: 'secret/key+1',
  AWS_SESSION_TOKEN: 'session/token=='
}
afterEach(() => void jest.useRealTimers())

test.each([
  ['b-1.shop.abc123.c2.kafka.eu-west-1.amazonaws.com', {}],
  ['boot-abc123.c1.kafka-serverless.eu-west-1.amazonaws.com', { AWS_REGION: 'us-east-1' }],
  ['kafka.internal', { AWS_REGION: 'eu-west-1' }]
])("the token for %s has the signature that AWS's signer computes", async (host, region) => {
  jest.useFakeTimers({ now: new Date('2026-12-27T00:36:46Z') })
  const token = await mskToken({ host, port: 9098 }, { ...environment, ...region })
  const { origin, searchParams } = new URL(Buffer.from(token, 'base64url').toString())
  expect(origin).toBe('https://kafka.eu-west-1.amazonaws.com')
  // The values are from aws-msk-iam-sasl-signer-python 1.0.2, apart from the user agent.
  expect(Object.fromEntries(searchParams)).toEqual({
    Action: 'kafka-cluster:Connect',
    'X-Amz-Algorithm': 'AWS4-HMAC-SHA256',
    'X-Amz-Credential': 'AKIDEXAMPLE/20261227/eu-west-1/kafka-cluster/aws4_request',
    'X-Amz-Date': '20261227T003646Z',
    'X-Amz-Expires': '900',
    'X-Amz-SignedHeaders': 'host',
    'X-Amz-Security-Token': 'session/token==',
    'X-Amz-Signature': 'dc2aefc6ee293662bd2d6f1fc7f459a46483f6df9aa7644a778a60a65f95ded7',
    'User-Agent': 'gregor'
  })
})

test.each([
  [{}, 'AWS_ACCESS_KEY_ID'],
  [environment, 'AWS_REGION']
])('names the variable that is missing from %j', async (variables, missing) => {
  await expect(mskToken({ host: 'kafka.internal', port: 9098 }, variables)).rejects.toThrow(missing)
})
