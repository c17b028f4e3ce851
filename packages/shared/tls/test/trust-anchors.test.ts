import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { afterAll, expect, test } from '@jest/globals'
import { noMetrics, silentLogger } from '@gregor/base'
import { defaultBrokerConfig } from '@gregor/config'
import { CertificateAuthority } from '../../../../test/support/brokers/certificates.ts'
import { ListenerTls, loadCertificates, TlsAcceptor, tlsParameters, tryParameters } from '../src/index.ts'

const root = new CertificateAuthority()
const file = (name: string): string => join(root.folder, name)
afterAll(() => root.remove())

/** Writes the certificate to NAME.pem. Writes the key and the chain to NAME.store. */
function issue(name: string, issuer: string, isAuthority = false): void {
  const key = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
  const signer = `-CA ${issuer}.pem -CAkey ${issuer}.key -addext basicConstraints=CA:${isAuthority}`
  const args = `req -x509 -config /dev/null ${key} ${signer} -subj /CN=${name} -keyout ${name}.key -out ${name}.pem`
  execFileSync('openssl', args.split(' '), { cwd: root.folder, stdio: 'ignore' })
  const parts = [`${name}.key`, `${name}.pem`, `${issuer}.pem`].map((part) => readFileSync(file(part)))
  writeFileSync(file(`${name}.store`), Buffer.concat(parts))
}

issue('issuing', 'ca', true)
issue('other', 'ca', true)
issue('broker', 'issuing')
issue('alice', 'issuing')
issue('bob', 'other')

const stores = (own: string, trusted: string) => ({
  ...defaultBrokerConfig,
  'ssl.keystore.location': file(`${own}.store`),
  'ssl.truststore.location': file(`${trusted}.pem`),
  'ssl.client.auth': 'required'
})

/** Returns the client's principal, or the reason why the client was rejected. The client trusts only the issuing CA. */
async function outcomeOf(acceptor: TlsAcceptor, user: string): Promise<string | undefined> {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1')
  const outcome = new Promise<string | undefined>((resolve) =>
    server.on('connection', (socket) =>
      acceptor.secure(socket, { secured: (_, name) => resolve(name), refused: ({ reason }) => resolve(reason) })
    )
  )
  await once(server, 'listening')
  const values = stores(user, 'issuing')
  const client = connect({
    ...tlsParameters(await loadCertificates(values, (path) => readFile(path)), values),
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    checkServerIdentity: () => undefined
  }).on('error', () => {})
  return outcome.finally(() => {
    client.destroy()
    server.close()
  })
}

test('a listener trusts the certificates in its trust store but not their issuers, even after a reload', async () => {
  const tls = await ListenerTls.open({
    listener: 'SSL',
    values: stores('broker', 'issuing'),
    fileSystem: { readFile: (path) => readFile(path), stat: async () => undefined },
    clock: { wallMs: () => Date.now(), monotonicMs: () => 0 },
    logger: silentLogger,
    metrics: noMetrics,
    tryParameters
  })
  const acceptor = new TlsAcceptor(tls)
  const outcomes = async () => [await outcomeOf(acceptor, 'alice'), await outcomeOf(acceptor, 'bob')]
  expect(await outcomes()).toEqual(['CN=alice', 'bad certificate'])
  await tls.setValues(stores('broker', 'bob'))
  expect(await outcomes()).toEqual(['bad certificate', 'CN=bob'])
  await tls.setValues(stores('broker', 'ca'))
  expect(await outcomes()).toEqual(['CN=alice', 'CN=bob'])
})
