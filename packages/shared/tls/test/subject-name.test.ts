import { execFileSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { expect, test } from '@jest/globals'
import { subjectName } from '../src/subject-name.ts'

/** The expected names are the output of Java's X500Principal.getName() for the same certificates. */
test.each([
  [
    '/C=DE/ST=Berlin/L=Berlin/O=Example, Inc./OU=shop/CN=alice',
    String.raw`CN=alice,OU=shop,O=Example\, Inc.,L=Berlin,ST=Berlin,C=DE`
  ],
  [
    '/CN=bob/emailAddress=bob@example.com/serialNumber=7',
    '2.5.4.5=#130137,1.2.840.113549.1.9.1=#160f626f62406578616d706c652e636f6d,CN=bob'
  ],
  ['/DC=com/DC=example/UID=u1/CN=x+OU=y', 'CN=x+OU=y,UID=u1,DC=example,DC=com'],
  [String.raw`/CN= a=b<c>#;"\\d `, String.raw`CN=\ a\=b\<c\>\#\;\"\\d\ `],
  ['/CN=#hash/street=Main St/title=Dr/O=Müller', String.raw`O=Müller,2.5.4.12=#0c024472,STREET=Main St,CN=\#hash`]
])('formats the name %s as Java does', (subject, expected) => {
  const options = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-utf8', '-multivalue-rdn']
  const pem = execFileSync('openssl', ['req', '-x509', ...options, '-keyout', '/dev/null', '-subj', subject], {
    stdio: ['ignore', 'pipe', 'ignore']
  })
  expect(subjectName(new X509Certificate(pem))).toBe(expected)
})

// JDK 25 produces the same names.
test.each([
  ['BMPString', 0x1e, Buffer.from('Mü€', 'utf16le').swap16(), 'CN=Mü€'],
  ['T61String', 0x14, Buffer.from('Müller', 'latin1'), 'CN=Müller'],
  ['NumericString', 0x12, Buffer.from('123456'), 'CN=#1206313233343536']
])('decodes a name in a %s as Java does', (_, tag, content, expected) => {
  const args = 'req -x509 -newkey ed25519 -nodes -keyout /dev/null -outform DER -subj /CN=xxxxxx'.split(' ')
  const der = execFileSync('openssl', args, { stdio: ['ignore', 'pipe', 'ignore'] })
  der.set([tag, content.length, ...content], der.lastIndexOf('xxxxxx') - 2)
  expect(subjectName(new X509Certificate(der))).toBe(expected)
})
