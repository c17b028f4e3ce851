// Tests client certificates with the gregor command and kafkajs. The tests also rotate certificates while both clients
// are running.
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { Kafka, logLevel } from 'kafkajs'
import { CertificateAuthority } from '../../support/brokers/certificates.ts'
import { type TestCluster, startTestCluster } from '../../support/brokers/cluster.ts'
import { run } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const authority = new CertificateAuthority()
const keyStore = join(authority.folder, 'broker.pem')
const clientConfig = join(authority.folder, 'client.properties')
const alice = authority.issue('/CN=alice')

let cluster: TestCluster
beforeAll(async () => {
  copyFileSync(authority.issue('/CN=first').file, keyStore)
  const trust = `security.protocol=SSL\nssl.truststore.location=${authority.file}\n`
  writeFileSync(clientConfig, `${trust}ssl.keystore.location=${alice.file}\n`)
  writeFileSync(`${clientConfig}.anonymous`, trust)
  cluster = await startTestCluster({
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
      'ssl.keystore.location': keyStore,
      'ssl.truststore.location': authority.file,
      'ssl.client.auth': 'required'
    }
  })
}, 90_000)
afterAll(async () => {
  await cluster?.dispose()
  authority.remove()
})

const gregor = (args: readonly string[], options: { input?: string; config?: string } = {}) =>
  run(join(repository, 'node_modules/.bin/gregor'), [...args, '-b', cluster.bootstrap], {
    timeoutMs: 30_000,
    environment: options.config === undefined ? {} : { GREGOR_COMMAND_CONFIG: options.config },
    ...(options.input !== undefined && { input: options.input })
  })

describe('a cluster with TLS', () => {
  test('the CLI can connect if a client config is given with --command-config or with the equivalent environment variable', async () => {
    const created = await gregor(['topics', 'create', 'secured', '--command-config', clientConfig])
    expect(created).toMatchObject({ code: 0, stderr: '' })
    await gregor(['produce', 'secured'], { config: clientConfig, input: 'one\ntwo\n' })
    const consumed = await gregor(['consume', 'secured'], { config: clientConfig })
    expect(consumed.stdout.trim().split('\n').toSorted()).toEqual(['one', 'two'])
    const { stdout, code } = await gregor(['doctor'], { config: clientConfig })
    expect(code).toBe(0)
    expect(stdout).toMatch(/ok +certificates: 3 certificates, valid for at least \d+ days/)
  }, 120_000)

  test("exports the certificate's expiry time as a metric", async () => {
    for (const { adminPort } of cluster.layout.brokers) {
      const metrics = await (await fetch(`http://127.0.0.1:${adminPort}/metrics`)).text()
      expect(metrics).toMatch(/^gregor_certificate_days_left\{.*listener="PLAINTEXT".*\} 29$/m)
    }
  })

  test('a command with incomplete TLS settings reports what is missing', async () => {
    expect((await gregor(['brokers'])).stderr).toMatch(/use --command-config to set up TLS/)
    const anonymous = await gregor(['brokers'], { config: `${clientConfig}.anonymous` })
    expect(anonymous.stderr).toMatch(/ssl\.keystore\.location/)
    const foreign = join(authority.folder, 'foreign.properties')
    writeFileSync(foreign, 'security.protocol=SSL\n')
    expect((await gregor(['brokers'], { config: foreign })).stderr).toMatch(
      /add its issuer to ssl\.truststore\.location/
    )
  }, 120_000)

  test('uses rotated certificates for new connections, and no send fails during the rotation', async () => {
    const identity = readFileSync(alice.file, 'utf8')
    const ca = readFileSync(authority.file, 'utf8')
    const kafka = new Kafka({
      brokers: cluster.bootstrap.split(','),
      ssl: { ca, key: identity, cert: identity },
      retry: { retries: 0 },
      logLevel: logLevel.NOTHING
    })
    const producer = kafka.producer()
    await producer.connect()
    let sent = 0
    const replaced = new AbortController()
    const load = (async () => {
      while (!replaced.signal.aborted) {
        await producer.send({ topic: 'secured', messages: [{ value: String(sent) }] })
        sent++
      }
    })()

    const names = (): Promise<string[]> =>
      Promise.all(
        cluster.layout.brokers.map(
          ({ kafkaPort }) =>
            new Promise<string>((resolve, reject) => {
              const socket = connect({ port: kafkaPort, host: '127.0.0.1', ca, key: identity, cert: identity }, () => {
                resolve(String(socket.getPeerCertificate().subject.CN))
                socket.destroy()
              })
              socket.on('error', reject)
            })
        )
      )
    const all = async (wanted: string): Promise<boolean> => (await names()).every((name) => name === wanted)
    copyFileSync(authority.issue('/CN=second').file, keyStore)
    await until('all brokers show the new certificate', () => all('second'))
    // Rotate the certificates as in Kafka (KIP-226): set a new key store file on each broker in turn.
    const third = `listener.name.plaintext.ssl.keystore.location=${authority.issue('/CN=third').file}`
    for (const { id } of cluster.layout.brokers) {
      const set = await gregor(['configs', 'set', 'broker', String(id), third], { config: clientConfig })
      expect(set).toMatchObject({ code: 0, stderr: '' })
    }
    await until('all brokers show the one that was set', () => all('third'))
    replaced.abort()
    await load
    await producer.disconnect()
    expect(sent).toBeGreaterThan(0)
  }, 120_000)
})
