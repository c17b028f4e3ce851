import { afterAll, expect, test } from '@jest/globals'
import { noMetrics, silentLogger } from '@gregor/base'
import { CertificateAuthority } from '../../../../../../test/support/brokers/certificates.ts'
import { readNodeConfig } from '../../../src/config/node-config.ts'
import { openTls } from '../../../src/io/network/open-tls.ts'

const authority = new CertificateAuthority()
afterAll(() => authority.remove())
const own = authority.issue('/CN=node').file

async function open(...lines: readonly string[]) {
  const text = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:19092
listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:19092
controller.listener.names=CONTROLLER
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SSL
log.dirs=/data
`
  const config = readNodeConfig('f', text + lines.join('\n'))
  const told: string[] = []
  const warn = (_: object, message: string): void => void told.push(message)
  const { peers } = await openTls({ config, logger: { ...silentLogger, warn }, metrics: noMetrics })
  return { peers, told }
}

const ownKey = (file: string): string => `listener.name.controller.ssl.keystore.location=${file}`
const trust = `ssl.truststore.location=${authority.file}`

test("a node uses its listener's certificates and falls back to the broker-wide certificates", async () => {
  const { peers, told } = await open(ownKey(own), trust, 'super.users=User:CN=one;User:CN=two')
  expect(peers!.tls.certificate.subject).toBe('CN=node')
  expect(peers!.tls.clientAuth).toBe('required')
  expect([...peers!.nodes!]).toEqual(['User:CN=one', 'User:CN=two'])
  expect([peers!.checksHost, told]).toEqual([true, []])
  expect((await open(ownKey(own), trust)).peers!.nodes).toBeUndefined()
})

test('ssl.endpoint.identification.algorithm: a certificate for the wrong host causes a warning unless the setting is empty', async () => {
  const elsewhere = authority.issue('/CN=node', { hosts: 'DNS:elsewhere' }).file
  const lines = [`ssl.keystore.location=${elsewhere}`, trust]
  expect((await open(...lines)).told).toEqual([
    expect.stringMatching(/other nodes connect to 127\.0\.0\.1, which is not in the certificate of CONTROLLER/)
  ])
  const { peers, told } = await open(...lines, 'ssl.endpoint.identification.algorithm=')
  expect([peers!.checksHost, told]).toEqual([false, []])
})

test('startup reports a certificate that other nodes would reject, and fails if the trust store is missing', async () => {
  const forServers = authority.issue('/CN=node', { usage: 'serverAuth' }).file
  expect((await open(ownKey(forServers), trust)).told).toEqual([
    expect.stringMatching(/other nodes will reject the certificate of CONTROLLER: .* clientAuth/)
  ])
  await expect(open(ownKey(own))).rejects.toThrow(
    /listener CONTROLLER: .* needs a trust store \(ssl\.truststore\.location\)/
  )
})
