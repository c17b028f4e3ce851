// Each credential source is mocked on loopback. A test that selects a source also sets its address.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from '@jest/globals'
import { type Credentials, RenewedCredentials } from '../src/credentials.ts'
import type { CredentialSource } from '../src/io/s3-bucket.ts'
import { answer, bucketAt, mockServer, refusal } from './support/mock-server.ts'

const directory = mkdtempSync(join(tmpdir(), 'gregor-credentials-'))
const tokenFile = join(directory, 'token')
writeFileSync(tokenFile, 'from-the-file\n')
afterAll(() => rmSync(directory, { recursive: true }))

const role = { AccessKeyId: 'ROLE', SecretAccessKey: 'hidden', Token: 'session', Expiration: '2999-01-01T00:00:00Z' }

/** Sends two requests to the object store, and returns the access key and token of each request. */
async function signedWith(source: CredentialSource['source'], environment: Record<string, string>): Promise<unknown[]> {
  const store = await mockServer(answer(204))
  const bucket = bucketAt(store, { credentials: { source, environment } })
  await Promise.all([bucket.delete('a'), bucket.delete('b')])
  const { authorization, 'x-amz-security-token': token } = store.seen[1]!.headers
  return [/Credential=(\w+)/.exec(authorization!)![1], token]
}

describe('credential sources', () => {
  const keys = { AWS_ACCESS_KEY_ID: 'ENV', AWS_SECRET_ACCESS_KEY: 'hidden', AWS_SESSION_TOKEN: 'session' }

  test('the keys source reads the environment', async () => {
    expect(await signedWith('keys', keys)).toEqual(['ENV', 'session'])
  })

  test('no credential service is contacted unless it is configured', async () => {
    const service = await mockServer(answer(200, JSON.stringify(role)))
    const environment = {
      AWS_EC2_METADATA_SERVICE_ENDPOINT: service.url,
      AWS_CONTAINER_CREDENTIALS_FULL_URI: service.url,
      AWS_ENDPOINT_URL_STS: service.url,
      AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile,
      AWS_ROLE_ARN: 'arn'
    }
    await expect(signedWith('keys', environment)).rejects.toMatchObject({ cause: { culprit: 'environment' } })
    expect(service.seen).toEqual([])
  })

  test('the web-identity source exchanges a token file for credentials', async () => {
    const fields = Object.entries(role).map(([name, value]) => [name.replace(/^Token/, 'SessionToken'), value])
    const xml = `<Credentials>${fields.map(([name, value]) => `<${name}>${value}</${name}>`).join('')}</Credentials>`
    const sts = await mockServer(answer(503), answer(200, xml), refusal(403, 'AccessDenied'))
    const environment = { AWS_ENDPOINT_URL_STS: sts.url, AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile, AWS_ROLE_ARN: 'a:b' }
    expect(await signedWith('web-identity', environment)).toEqual(['ROLE', 'session'])
    expect(String(sts.seen[1]!.body)).toMatch(
      /^Action=AssumeRoleWithWebIdentity&.*RoleArn=a%3Ab&.*Token=from-the-file$/
    )
    await expect(signedWith('web-identity', environment)).rejects.toThrow(
      'responded with 403 AccessDenied. Check that the role is correct'
    )
  })

  test('the container source queries the agent that the environment specifies', async () => {
    const agent = await mockServer(answer(200, JSON.stringify(role)))
    const environment = {
      AWS_CONTAINER_CREDENTIALS_FULL_URI: `${agent.url}/v1/credentials`,
      AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: tokenFile
    }
    expect(await signedWith('container', environment)).toEqual(['ROLE', 'session'])
    expect(agent.seen).toMatchObject([{ url: '/v1/credentials', headers: { authorization: 'from-the-file' } }])
  })

  test('the instance source uses a session token to query the metadata service', async () => {
    const service = await mockServer(answer(200, 'pass'), answer(200, 'broker\n'), answer(200, JSON.stringify(role)))
    expect(await signedWith('instance', { AWS_EC2_METADATA_SERVICE_ENDPOINT: service.url })).toEqual([
      'ROLE',
      'session'
    ])
    expect(service.seen.map(({ method, url, headers }) => [method, url, headers['x-aws-ec2-metadata-token']])).toEqual([
      ['PUT', '/latest/api/token', undefined],
      ['GET', '/latest/meta-data/iam/security-credentials/', 'pass'],
      ['GET', '/latest/meta-data/iam/security-credentials/broker', 'pass']
    ])
  })

  test.each([
    ['hidden, and no JSON', 'the response is not valid JSON'],
    [JSON.stringify({ ...role, Token: 'hidden\nline' }), 'Token is missing, or contains spaces or invalid characters'],
    [JSON.stringify({ ...role, Expiration: 'soon' }), 'the expiration time cannot be parsed']
  ])('a malformed response is not quoted in the error: %j', async (text, cause) => {
    const agent = await mockServer(answer(200, text))
    await expect(signedWith('container', { AWS_CONTAINER_CREDENTIALS_FULL_URI: agent.url })).rejects.toMatchObject({
      message: `there are no credentials for the bucket: ${cause}`
    })
  })
})

test('credentials are renewed before they expire, and the old ones stay in use if the renewal fails', async () => {
  const MINUTE_MS = 60_000
  const world = { nowMs: 0, fetches: 0, isDown: false }
  const fetch = (): Promise<Credentials> => {
    world.fetches++
    const fresh = {
      accessKeyId: `${world.nowMs / MINUTE_MS}`,
      secretAccessKey: '',
      expiresMs: world.nowMs + 60 * MINUTE_MS
    }
    return world.isDown ? Promise.reject(new Error('down')) : Promise.resolve(fresh)
  }
  const credentials = new RenewedCredentials(fetch, () => world.nowMs)
  const at = async (minute: number): Promise<unknown[]> => {
    world.nowMs = minute * MINUTE_MS
    const { accessKeyId } = await credentials.get()
    await new Promise((resolve) => setImmediate(resolve))
    return [accessKeyId, world.fetches]
  }
  expect([await at(0), await at(54), await at(56), await at(57)]).toEqual([
    ['0', 1],
    ['0', 1],
    ['0', 2],
    ['56', 2]
  ])
  world.isDown = true
  expect([await at(112), await at(112.1), await at(113)]).toEqual([
    ['56', 3],
    ['56', 3],
    ['56', 4]
  ])
  await expect(at(116)).rejects.toThrow('down')
})
