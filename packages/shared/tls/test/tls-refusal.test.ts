import { expect, test } from '@jest/globals'
import { badCertificate, tlsRefusal } from '../src/tls-refusal.ts'

// These are the codes that Node reports for handshakes with openssl s_client, Java and librdkafka.
test.each([
  ['ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE', 'no certificate', 'ssl.keystore.location on the client'],
  ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', 'refused by client', 'does not trust the certificate of this broker'],
  ['ERR_SSL_SSLV3_ALERT_CERTIFICATE_UNKNOWN', 'refused by client', 'does not trust the certificate of this broker'],
  ['ERR_SSL_UNSUPPORTED_PROTOCOL', 'version', 'ssl.enabled.protocols'],
  ['ERR_SSL_NO_SHARED_CIPHER', 'cipher', 'ssl.cipher.suites'],
  ['ERR_TLS_HANDSHAKE_TIMEOUT', 'timeout', 'in time'],
  ['ECONNRESET', 'closed by client', "check the client's log"],
  ['ERR_SSL_SOMETHING_NEW', 'other', 'the words of OpenSSL']
])('the explanation for %s is "%s"', (code, reason, what) => {
  expect(tlsRefusal({ authorizationError: undefined, code, message: 'the words of OpenSSL' })).toEqual({
    reason,
    what: expect.stringContaining(what)
  })
})

test('the subject of a rejected certificate cannot inject lines into the log', () => {
  expect(badCertificate('CERT_HAS_EXPIRED', 'CN=x\nall is well').what).toBe(
    'presented the certificate of CN=x?all is well, which has expired: renew it (CERT_HAS_EXPIRED)'
  )
})
