import { execFileSync } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { afterAll, describe, expect, test } from '@jest/globals'
import { defaultBrokerConfig } from '@gregor/config'
import { CertificateAuthority } from '../../../../test/support/brokers/certificates.ts'
import { loadCertificates, subjectName } from '../src/index.ts'

// These stores were created with openssl or keytool (JDK 17 and 25). They are valid for 100 years. The password is
// "changeit".
const store = (name: string): string => fileURLToPath(new URL(`stores/${name}`, import.meta.url))
const load = (values: Readonly<Record<string, string>>): ReturnType<typeof loadCertificates> =>
  loadCertificates({ ...defaultBrokerConfig, ...values }, (path) => readFile(path))

describe('real-world key stores', () => {
  test.each([
    ['rsa.jks', 'rsa'],
    ['ec.jks', 'ec'],
    ['rsa.p12', 'rsa'],
    ['ec.p12', 'ec'],
    ['ed25519.jks', 'ed25519'],
    ['pss.jks', 'rsa-pss'],
    ['pss.p12', 'rsa-pss'],
    ['with-secret.p12', 'ec'],
    ['key-password.p12', 'ec'],
    // Encrypted with the algorithms of old JDKs, which OpenSSL 3 rejects.
    ['old.p12', 'rsa']
  ])('ssl.keystore.password, ssl.key.password: the passwords unlock %s', async (name, kind) => {
    const { own } = await load({
      'ssl.keystore.location': store(name),
      'ssl.keystore.password': 'changeit',
      ...(['rsa.jks', 'key-password.p12', 'ec.p12'].includes(name) && { 'ssl.key.password': 'keypass' })
    })
    expect(own!.key.asymmetricKeyType).toBe(kind)
    expect(own!.chain.map(subjectName)).toEqual(['CN=broker,O=Example'])
    expect(own!.chain[0]!.checkPrivateKey(own!.key)).toBe(true)
  })

  test.each(['trust.jks', 'trust.p12'])('ssl.truststore.password: the password unlocks %s', async (name) => {
    const { trusted } = await load({ 'ssl.truststore.location': store(name), 'ssl.truststore.password': 'changeit' })
    expect(trusted!.map(subjectName)).toEqual(['CN=broker,O=Example'])
  })

  test('a JKS trust store needs no password, as in Java', async () => {
    expect((await load({ 'ssl.truststore.location': store('trust.jks') })).trusted).toHaveLength(1)
  })

  test('the issuer of a key entry is not automatically trusted', async () => {
    const [location, password] = [store('chain.p12'), 'changeit']
    const { own, trusted } = await load({
      'ssl.keystore.location': location,
      'ssl.keystore.password': password,
      'ssl.truststore.location': location,
      'ssl.truststore.password': password
    })
    expect(own!.chain.map(subjectName)).toEqual(['CN=leaf', 'CN=ca'])
    expect(trusted!.map(subjectName)).toEqual(['CN=leaf'])
  })

  test.each([
    ['rsa.jks', {}, 'ssl.key.password is wrong'],
    ['ec.jks', { 'ssl.keystore.password': 'wrong' }, 'password is wrong, or the file is damaged'],
    ['ec.p12', { 'ssl.keystore.password': 'wrong' }, 'its password is wrong'],
    ['old.p12', { 'ssl.keystore.password': '' }, 'it requires a password, but none is set'],
    ['key-password.p12', {}, 'cannot be decrypted with ssl.keystore.password or ssl.key.password'],
    ['md5-des.p12', {}, 'an unsupported algorithm (1.2.840.113549.1.5.3)'],
    ['trust.p12', {}, 'has no private key']
  ])('the error explains why %s cannot be opened with %j', async (name, more, message) => {
    const values = { 'ssl.keystore.location': store(name), 'ssl.keystore.password': 'changeit', ...more }
    await expect(load(values)).rejects.toThrow(message)
  })

  test('ssl.keystore.key, ssl.keystore.certificate.chain, ssl.truststore.certificates: the PEM text may be on a single line', async () => {
    const { own } = await load({ 'ssl.keystore.location': store('ec.p12'), 'ssl.keystore.password': 'changeit' })
    const key = own!.key.export({ type: 'pkcs8', format: 'pem' }).toString()
    const certificate = own!.chain[0]!.toString()
    const onOneLine = (text: string): string => text.trim().replaceAll('\n', ' ')
    const inline = await load({
      'ssl.keystore.key': onOneLine(key),
      'ssl.keystore.certificate.chain': onOneLine(certificate),
      'ssl.truststore.certificates': onOneLine(certificate)
    })
    expect(inline.own!.key.equals(own!.key)).toBe(true)
    expect(inline.trusted!.map(String)).toEqual([certificate])
  })
})

describe('a PKCS12 store written by OpenSSL', () => {
  const authority = new CertificateAuthority()
  const { file } = authority.issue('/CN=broker')
  afterAll(() => authority.remove())

  function exported(password: string, options: string): Buffer {
    return execFileSync('openssl', [
      'pkcs12',
      '-export',
      '-in',
      file,
      '-passout',
      `pass:${password}`,
      ...options.split(' ')
    ])
  }
  const open = (bytes: Buffer, password: string) =>
    loadCertificates(
      { ...defaultBrokerConfig, 'ssl.keystore.location': 'store', 'ssl.keystore.password': password },
      async () => bytes
    )

  test.each([
    ['pässwört€', '-name broker'],
    ['pässwört€', '-keypbe PBE-SHA1-3DES -certpbe PBE-SHA1-2DES'],
    ['', '-keypbe PBE-SHA1-3DES'],
    ['', '-nomac'],
    ['secret', '-keypbe des-ede3-cbc -certpbe aes-192-cbc -macalg sha512 -noiter'],
    ['secret', '-keypbe NONE -certpbe NONE']
  ])('can be opened if it uses the password "%s" and %s', async (password, options) => {
    const { own } = await open(exported(password, options), password)
    expect(own!.chain.map(subjectName)).toEqual(['CN=broker'])
  })

  test('can be opened if it is BER-encoded with an indefinite length', async () => {
    const content = exported('secret', '-nomac').subarray(4)
    const { own } = await open(Buffer.concat([Buffer.of(0x30, 0x80), content, Buffer.of(0, 0)]), 'secret')
    expect(own!.chain.map(subjectName)).toEqual(['CN=broker'])
  })

  test('is reported as incomplete if it is truncated', async () => {
    await expect(open(exported('secret', '-nomac').subarray(0, 300), 'secret')).rejects.toThrow('is incomplete')
  })
})
