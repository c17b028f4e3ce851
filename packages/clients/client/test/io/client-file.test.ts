import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, expect, jest, test } from '@jest/globals'
import { CertificateAuthority } from '../../../../../test/support/brokers/certificates.ts'
import { startTokenEndpoint } from '../../../../../test/support/servers/token-endpoint.ts'
import { LoginError } from '../../src/errors.ts'
import { readClientFile } from '../../src/io/client-file.ts'
import type { TokenLogin } from '../../src/sasl/log-in.ts'

const authority = new CertificateAuthority()
const provider = await startTokenEndpoint(100)
const broker = { host: '127.0.0.1', port: 9092 }
afterEach(() => void jest.restoreAllMocks())
afterAll(() => {
  authority.remove()
  provider.close()
})

function read(...lines: string[]) {
  const file = join(authority.folder, 'client.properties')
  writeFileSync(file, lines.join('\n'))
  return readClientFile(file, 'the client file')
}

const oauth = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=OAUTHBEARER']
async function tokenLogin(...lines: string[]): Promise<TokenLogin> {
  provider.forms.length = 0
  return (await read(...oauth, `sasl.oauthbearer.token.endpoint.url=${provider.url}`, ...lines)).sasl as TokenLogin
}
const prefixed = (...lines: string[]) => lines.map((line) => `sasl.oauthbearer.${line}`)

test("reads librdkafka's names for a password and for certificates", async () => {
  const { keyFile, certificateFile } = authority.issue('/CN=link')
  const { sasl, tls } = await read(
    'security.protocol=sasl_ssl',
    'sasl.mechanisms=PLAIN',
    'sasl.username=alice',
    'sasl.password=a=b',
    `ssl.ca.location=${authority.file}`,
    `ssl.certificate.location=${certificateFile}`,
    `ssl.key.pem=${readFileSync(keyFile, 'utf8').replaceAll('\n', String.raw`\n`)}`,
    'ssl.endpoint.identification.algorithm=none'
  )
  expect(sasl).toEqual({ mechanism: 'PLAIN', user: 'alice', password: 'a=b' })
  expect(String(tls!.options.ca)).toContain(readFileSync(authority.file, 'utf8').trim())
  expect(String(tls!.options.cert)).toContain(readFileSync(certificateFile, 'utf8').trim())
  expect(tls!.options.checkServerIdentity).toBeDefined()
})

test.each([
  ['Java before 4.1', ['sasl.jaas.config=M required clientId=link clientSecret=secret scope="a b" extension_pool=p1;']],
  [
    'Java',
    [
      'sasl.jaas.config=M required extension_pool=p1;',
      ...prefixed('client.credentials.client.id=link', 'client.credentials.client.secret=secret', 'scope=a b')
    ]
  ],
  ['librdkafka', prefixed('method=oidc', 'client.id=link', 'client.secret=secret', 'scope=a b', 'extensions=pool=p1')]
])('requests a token with the settings of %s', async (_, lines) => {
  const { token, extensions } = await tokenLogin(...lines)
  expect(await token(broker)).toMatch(/^ey.*\.ey.*\.$/)
  expect(provider.forms).toEqual(['grant_type=client_credentials&scope=a+b'])
  expect([...extensions]).toEqual([['pool', 'p1']])
})

test('connections share a token until most of its lifetime has passed', async () => {
  const { token } = await tokenLogin(...prefixed('client.id=link', 'client.secret=secret'))
  const now = jest.spyOn(Date, 'now').mockReturnValue(1e12)
  const [first, second] = await Promise.all([token(broker), token(broker)])
  now.mockReturnValue(1e12 + 79_000)
  expect([second, await token(broker)]).toEqual([first, first])
  now.mockReturnValue(1e12 + 81_000)
  expect(await token(broker)).not.toBe(first)
  expect(provider.forms).toHaveLength(2)
})

test("reports the identity provider's error without revealing the secret", async () => {
  const { token } = await tokenLogin(...prefixed('client.id=link', 'client.secret=wrong'))
  await expect(token(broker)).rejects.toEqual(
    new LoginError(`the identity provider at ${new URL(provider.url).host} responded with status 401: invalid_client`)
  )
})

test.each([
  [oauth, 'sasl.oauthbearer.token.endpoint.url must be'],
  [[...oauth, ...prefixed(`token.endpoint.url=${provider.url}`)], 'client.credentials.client.secret'],
  [[oauth[0]!, 'sasl.mechanism=AWS_MSK_IAM', 'sasl.jaas.config=M required awsRoleArn="a";'], 'awsRoleArn is not'],
  [['security.protocol=SSL', `ssl.ca.location=${authority.folder}/lost`], /^ssl.ca.location .*lost cannot be read/]
])('rejects incomplete settings (%#)', async (lines, message) => {
  await expect(read(...lines)).rejects.toThrow(message)
})
