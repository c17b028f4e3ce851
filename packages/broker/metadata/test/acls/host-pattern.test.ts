import { expect, test } from '@jest/globals'
import { hostMatcher, hostProblem } from '../../src/acls/host-pattern.ts'
import { normalHost } from '../../src/index.ts'

const inNet = ['10.0.0.0', '10.0.0.5', '::ffff:10.0.0.5', '10.0.0.255']
const lowIpv4 = [...inNet, '10.0.1.0', '9.255.255.255', '127.0.0.1']
const highIpv4 = ['128.0.0.0', '192.168.1.1', '255.255.255.255']
const inDocumentation = ['2001:db8::1', '2001:db8:0:1::']
const ipv6 = ['::1', '::', '::a00:5', ...inDocumentation, '2001:db9::', 'fe80::1%1', 'ffff::1']

const matching = (pattern: string): string[] =>
  [...lowIpv4, ...highIpv4, ...ipv6].filter((client) => hostMatcher(pattern)(normalHost(client)))

// The expected values in both range tables come from CidrUtils in Kafka 4.4.0.
test.each([
  ['10.0.0.0/24', inNet],
  ['10.0.0.77/24', inNet],
  ['10.0.0.5/32', ['10.0.0.5', '::ffff:10.0.0.5']],
  ['10.0.0.4/31', ['10.0.0.5', '::ffff:10.0.0.5']],
  ['10.0.0.0/23', [...inNet, '10.0.1.0']],
  ['010.0.0.0/8', [...inNet, '10.0.1.0']],
  ['10.0.0.0/08', [...inNet, '10.0.1.0']],
  ['0.0.0.0/0', [...lowIpv4, ...highIpv4]],
  ['0.0.0.0/1', lowIpv4],
  ['128.0.0.0/1', highIpv4],
  ['255.255.255.255/32', ['255.255.255.255']],
  ['::/0', ipv6],
  ['::1/128', ['::1']],
  ['::/96', ['::1', '::', '::a00:5']],
  ['::10.0.0.0/120', ['::a00:5']],
  ['2001:db8::/32', inDocumentation],
  ['2001:db8::/032', inDocumentation],
  ['2001:db8::/+32', inDocumentation],
  ['[2001:db8::]/32', inDocumentation],
  ['2001:db8::ff/63', inDocumentation],
  ['2001:DB8:0:0:0:0:0:0/64', ['2001:db8::1']],
  ['2001:db8::/31', [...inDocumentation, '2001:db9::']],
  ['fe80::/10', ['fe80::1%1']],
  ['fe80::%1/10', ['fe80::1%1']],
  ['8000::/1', ['fe80::1%1', 'ffff::1']]
])('the range %s matches the same clients as it does in Kafka', (range, clients) => {
  expect([hostProblem(range), matching(range)]).toEqual([undefined, clients])
})

test.each(
  [
    ['10.0.0.0/008', '10.0.0.0/33', '10.0.0/8', '10.0.0.256/8', '10.0.0.0/', '10.0.0.0/-1', '10.0.0.0/+8', '*/8'],
    ['10.0.0.0/255.0.0.0', ' 10.0.0.0/8', '10.0.0.0/8/8', '2001:db8::/129'],
    ['::ffff:10.0.0.0/104', '::ffff:0:0/96', '::ffff:10.0.0.0/8']
  ].flat()
)('the range "%s" is invalid, as in Kafka', (range) => {
  expect([hostProblem(range), matching(range)]).toEqual([expect.stringContaining('matches no client'), []])
})

test.each(['', 'localhost', '10.0.0.*', '10.0.0', '010.0.0.5', '10.0.0.5 ', '10.0.0.5:9092', '10.0.0.5,::1', '[::1]'])(
  'the host "%s" is reported as matching no client',
  (host) => {
    expect([hostProblem(host), matching(host)]).toEqual([expect.stringContaining('matches no client'), []])
  }
)

test.each([
  ['10.0.0.5', ['10.0.0.5', '::ffff:10.0.0.5']],
  ['::FFFF:10.0.0.5', ['10.0.0.5', '::ffff:10.0.0.5']],
  ['0:0:0:0:0:0:0:1', ['::1']],
  ['fe80:0:0:0:0:0:0:1', ['fe80::1%1']]
])('the ACL host %s matches the client address, regardless of the notation', (host, clients) => {
  expect([hostProblem(host), matching(host)]).toEqual([undefined, clients])
})

test('a range matches any range that it fully contains', () => {
  const asked = ['10.1.0.0/16', '10.1.2.0/24', '10.0.0.0/8', '10.2.0.0/16', '*']
  expect(asked.filter(hostMatcher('10.1.0.0/16'))).toEqual(['10.1.0.0/16', '10.1.2.0/24'])
})
