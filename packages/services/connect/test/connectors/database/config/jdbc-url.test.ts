import { expect, test } from '@jest/globals'
import { parseJdbcUrl } from '../../../../src/connectors/database/config/jdbc-url.ts'

test('reads the address, with the default port of each database', () => {
  expect(parseJdbcUrl('jdbc:postgresql://db/my%20shop')).toMatchObject({
    hosts: [{ host: 'db', port: 5432 }],
    database: 'my shop'
  })
  expect(parseJdbcUrl('jdbc:mariadb://[2001:db8::1]/shop')).toMatchObject({
    hosts: [{ host: '2001:db8::1', port: 3306 }]
  })
  expect(parseJdbcUrl('jdbc:postgresql://one:6432,two/shop?targetServerType=primary').hosts).toEqual([
    { host: 'one', port: 6432 },
    { host: 'two', port: 5432 }
  ])
})

test('reads and decodes credentials in the URL', () => {
  expect(parseJdbcUrl('jdbc:mysql://db/shop?user=ann&password=a%26b')).toMatchObject({ user: 'ann', password: 'a&b' })
})

test.each([
  ['postgresql://db/shop', 'prefer'],
  ['postgresql://db/shop?ssl', 'verify-full'],
  ['postgresql://db/shop?ssl=true&sslmode=require', 'require'],
  ['mysql://db/shop?sslMode=VERIFY_IDENTITY', 'verify-full'],
  ['mysql://db/shop?useSSL=false', 'disable'],
  ['mysql://db/shop?verifyServerCertificate=false&useSSL=true&requireSSL=true', 'require'],
  ['mysql://db/shop?verifyServerCertificate=true&serverSslCert=ca.pem', 'verify-ca'],
  ['mariadb://db/shop?useSSL=true', 'verify-full']
])('jdbc:%s uses the TLS mode %s', (url, mode) => {
  expect(parseJdbcUrl(`jdbc:${url}`).tlsMode).toBe(mode)
})

test.each([
  ['postgresql://db/shop?socketFactory=hunter2', /socketFactory is not supported/],
  ['mysql://db/shop?allowLoadLocalInfile=true', /allowLoadLocalInfile is not supported/],
  ['mysql://db/shop?serverTimezone=Europe/Berlin', /serverTimezone is not supported/],
  ['mysql://db/shop?password=a&hunter2', /percent-encoded/],
  ['mysql://db/shop?sslMode=hunter2', /TLS mode/],
  ['postgresql://db/shop?sslrootcert=ca.pem', /verify-ca/],
  ['mysql://user:hunter2@db/shop', /Expected jdbc:/],
  ['mysql://one,two/shop', /several hosts/],
  ['postgresql://one,/shop', /Expected jdbc:/],
  ['postgresql://db/shop?sslmode=verify-ca&sslrootcert=', /needs a root certificate in the URL parameter sslrootcert/],
  ['mysql://db/shop?sslMode=VERIFY_CA', /needs a root certificate in the URL parameter serverSslCert/],
  ['mysql://db/shop?verifyServerCertificate=true', /needs a root certificate/],
  ['sqlite:shop.db', /Expected jdbc:/]
])('rejects jdbc:%s without quoting a value', (url, message) => {
  expect(() => parseJdbcUrl(`jdbc:${url}`)).toThrow(message)
  expect(() => parseJdbcUrl(`jdbc:${url}`)).not.toThrow('hunter2')
})
