import { afterAll, describe, expect, test } from '@jest/globals'
import { readFileSync } from 'node:fs'
import { parseBrokerConfig } from '@gregor/config'
import { CertificateAuthority, type IssuedCertificate } from '../../../../test/support/brokers/certificates.ts'
import { ListenerTls, StoreError, tryParameters } from '../src/index.ts'

const authority = new CertificateAuthority()
afterAll(() => authority.remove())

const day = 86_400_000

class World {
  readonly files = new Map<string, { content: Buffer; modifiedMs: number }>()
  readonly logged: string[] = []
  readonly values = new Map<string, number>()
  /** A time at which all of the test's certificates have become valid. */
  nowMs = Date.now() + 600_000
  scrape = (): void => {}
  unreadable = false
  reads = 0

  write(path: string, content: string | Buffer): void {
    this.files.set(path, { content: Buffer.from(content), modifiedMs: ++this.nowMs })
  }

  static valuesOf(settings: Readonly<Record<string, string>>) {
    return parseBrokerConfig(new Map(Object.entries(settings))).config.values
  }

  open(settings: Readonly<Record<string, string>>): Promise<ListenerTls> {
    const log = (_: object, message: string): void => void this.logged.push(message)
    const logger = { trace: log, debug: log, info: log, warn: log, error: log, child: () => logger }
    const count = (name: string, by: number): void => void this.values.set(name, (this.values.get(name) ?? 0) + by)
    return ListenerTls.open({
      listener: 'EXTERNAL',
      values: World.valuesOf(settings),
      fileSystem: {
        readFile: async (path) => {
          this.reads++
          const file = this.files.get(path)
          if (file === undefined) throw Object.assign(new Error('no such file'), { code: 'ENOENT' })
          return file.content
        },
        stat: async (path) => {
          if (this.unreadable) throw new Error('permission denied')
          const file = this.files.get(path)
          return file && { size: file.content.length, folder: false, modifiedMs: file.modifiedMs }
        }
      },
      clock: { wallMs: () => this.nowMs, monotonicMs: () => this.nowMs },
      logger,
      metrics: {
        counter: ({ name }) => ({ inc: (by = 1) => count(name, by) }),
        gauge: ({ name }) => ({ set: (value) => void this.values.set(name, value) }),
        onScrape: (task) => void (this.scrape = task)
      } as Parameters<typeof ListenerTls.open>[0]['metrics'],
      tryParameters
    })
  }
}

const read = ({ file }: Pick<IssuedCertificate, 'file'>): Buffer => readFileSync(file)

describe('listener certificates', () => {
  const settings = { 'ssl.keystore.location': '/own.pem', 'ssl.truststore.location': '/ca.pem' }

  test('ssl.keystore.location, ssl.truststore.location: changed files are reloaded unless they are unusable', async () => {
    const world = new World()
    const other = new CertificateAuthority('Other CA')
    const [first, second] = [authority.issue('/CN=first'), authority.issue('/CN=second')]
    world.write('/own.pem', read(first))
    world.write('/ca.pem', read(authority))
    const tls = await world.open(settings)
    const used: string[] = []
    tls.onReplaced(({ cert }) => used.push(cert!))

    await tls.refresh()
    expect(used).toEqual([])

    world.write('/own.pem', read(second))
    await tls.refresh()
    expect(tls.certificate.subject).toBe('CN=second')
    expect(used).toEqual([tls.parameters.cert])

    // A partial update: the new key has been written, but its certificate has not.
    const key = readFileSync(other.issue('/CN=third').keyFile, 'utf8')
    world.write('/own.pem', key + readFileSync(second.certificateFile, 'utf8'))
    await tls.refresh()
    await tls.refresh()
    other.remove()
    expect(tls.certificate.subject).toBe('CN=second')
    expect(world.values.get('gregor_certificate_refused_total')).toBe(1)
    expect(world.logged.at(-1)).toMatch(
      /old certificate stays in use.*\/own\.pem has a private key that does not match/
    )
    expect(world.logged).toHaveLength(2)

    world.write('/own.pem', read(first))
    await tls.refresh()
    expect(tls.certificate.subject).toBe('CN=first')

    // An unreadable disk must not stop the listener.
    world.unreadable = true
    await tls.refresh()
    expect(world.logged.at(-1)).toContain('permission denied')
  })

  test('a listener can switch to different stores at runtime, as long as the new stores are usable', async () => {
    const world = new World()
    for (const name of ['first', 'second']) world.write(`/${name}.pem`, read(authority.issue(`/CN=${name}`)))
    const tls = await world.open({ 'ssl.keystore.location': '/first.pem' })
    await tls.setValues(World.valuesOf({ 'ssl.keystore.location': '/second.pem' }))
    expect(tls.certificate.subject).toBe('CN=second')
    await tls.setValues(World.valuesOf({ 'ssl.keystore.location': '/lost.pem' }))
    expect(tls.certificate.subject).toBe('CN=second')
    expect(world.logged.at(-1)).toContain('/lost.pem does not exist')
    await tls.setValues(World.valuesOf({ 'ssl.keystore.location': '/first.pem' }))
    expect(tls.certificate.subject).toBe('CN=first')
  })

  test('unusable files are retried periodically instead of on every refresh', async () => {
    const world = new World()
    world.write('/own.pem', read(authority.issue('/CN=own')))
    const tls = await world.open({ 'ssl.keystore.location': '/own.pem' })
    world.write('/own.pem', 'half')
    world.reads = 0
    for (let seconds = 0; seconds < 600; seconds += 10) {
      await tls.refresh()
      world.nowMs += 10_000
    }
    expect(world.reads).toBe(2)
  })

  test('an expired replacement certificate is rejected, but a certificate that expires while in use is kept and shown as expired in the metric', async () => {
    const world = new World()
    world.write('/own.pem', read(authority.issue('/CN=long', { days: 300 })))
    const tls = await world.open({ 'ssl.keystore.location': '/own.pem' })
    world.scrape()
    expect(world.values.get('gregor_certificate_days_left')).toBe(299)
    world.nowMs += 100 * day
    world.write('/own.pem', read(authority.issue('/CN=short', { days: 10 })))
    await tls.refresh()
    expect(tls.certificate.subject).toBe('CN=long')
    expect(world.logged.at(-1)).toContain('it expired on')
    world.nowMs += 300 * day
    world.scrape()
    expect(world.values.get('gregor_certificate_days_left')).toBe(-101)
  })

  test.each<[string, Readonly<Record<string, string>>, string]>([
    ['a missing key store', {}, 'it needs a certificate: set ssl.keystore.location'],
    ['a missing file', { 'ssl.keystore.location': '/none' }, 'ssl.keystore.location=/none does not exist'],
    ['a file without a key', { 'ssl.keystore.location': '/ca.pem' }, '/ca.pem has no private key'],
    ['a file that is not a store', { 'ssl.keystore.location': '/text' }, '/text is not a PEM, PKCS12 or JKS store'],
    [
      'a store password for a PEM file',
      { ...settings, 'ssl.keystore.password': 'x' },
      'is a PEM file, which has no store password'
    ],
    [
      'a key without a certificate',
      { 'ssl.keystore.key': 'x' },
      'ssl.keystore.key also needs ssl.keystore.certificate.chain'
    ],
    [
      'conflicting key stores',
      { ...settings, 'ssl.keystore.key': 'x' },
      'ssl.keystore.location and ssl.keystore.key are both set'
    ],
    [
      'a missing trust store',
      { 'ssl.keystore.location': '/own.pem', 'ssl.client.auth': 'required' },
      '(ssl.client.auth=required), and therefore needs a trust store (ssl.truststore.location)'
    ],
    ['an unknown cipher', { ...settings, 'ssl.cipher.suites': 'NONE' }, 'TLS cannot use ssl.cipher.suites'],
    [
      'an outdated TLS version',
      { ...settings, 'ssl.enabled.protocols': 'TLSv1' },
      'ssl.enabled.protocols must include TLSv1.3'
    ],
    [
      'an invalid mapping rule',
      { ...settings, 'ssl.principal.mapping.rules': 'CN' },
      'ssl.principal.mapping.rules: "CN" is not a valid rule'
    ]
  ])('%s causes startup to fail with an actionable error', async (_, given, message) => {
    const world = new World()
    world.write('/own.pem', read(authority.issue('/CN=own')))
    world.write('/ca.pem', read(authority))
    world.write('/text', 'no certificate')
    const failure = await world.open(given).catch((error: unknown) => error)
    expect(failure).toBeInstanceOf(StoreError)
    expect((failure as Error).message).toMatch(/^listener EXTERNAL: /)
    expect((failure as Error).message).toContain(message)
  })
})
