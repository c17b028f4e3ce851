/** Why a handshake failed. */
export interface TlsRefusal {
  /** For the metric: one of few. */
  readonly reason: string
  /** For the log: what the client did, and what to change. */
  readonly what: string
}

/** What Node tells of a failed handshake. */
export interface TlsFailure {
  /** The error of the client's certificate. */
  readonly authorizationError: string | undefined
  readonly code: string | undefined
  readonly message: string
}

const badCertificates: ReadonlyMap<string, string> = new Map([
  ['CERT_HAS_EXPIRED', 'has expired: renew it'],
  ['CERT_NOT_YET_VALID', 'is not valid yet: check the clocks'],
  ['INVALID_PURPOSE', 'is not made for clients: it needs the extended key usage clientAuth']
])
const noIssuer = 'is not signed by any that ssl.truststore.location has: add its issuer there'

/** By the end of OpenSSL's codes. */
const failures: readonly (readonly [code: RegExp, refusal: TlsRefusal])[] = [
  [
    /PEER_DID_NOT_RETURN_A_CERTIFICATE/,
    {
      reason: 'no certificate',
      what: 'showed no certificate, but this listener requires one: set ssl.keystore.location at the client'
    }
  ],
  [
    /ALERT_(?:UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE_(?:UNKNOWN|EXPIRED|REVOKED)|UNSUPPORTED_CERTIFICATE)/,
    {
      reason: 'refused by client',
      what: 'does not trust the certificate of this broker: its ssl.truststore.location needs the issuer, and the host that it connects to must be in the certificate'
    }
  ],
  [
    /UNSUPPORTED_PROTOCOL|ALERT_PROTOCOL_VERSION|WRONG_VERSION_NUMBER|WRONG_SSL_VERSION/,
    { reason: 'version', what: 'speaks no version of TLS that ssl.enabled.protocols allows' }
  ],
  [
    /NO_SHARED_CIPHER|NO_SUITABLE|ALERT_HANDSHAKE_FAILURE/,
    { reason: 'cipher', what: 'has no cipher in common with this broker: see ssl.cipher.suites at both ends' }
  ],
  [/ERR_TLS_HANDSHAKE_TIMEOUT/, { reason: 'timeout', what: 'did not finish the TLS handshake in time' }],
  [
    /ECONNRESET|EPIPE/,
    {
      reason: 'closed by client',
      what: 'closed the connection during the TLS handshake; often it does not trust the certificate, and its log says why'
    }
  ]
]

/** Explains a failed handshake. */
export function tlsRefusal({ authorizationError, code, message }: TlsFailure): TlsRefusal {
  if (authorizationError !== undefined) return badCertificate(authorizationError)
  const found = failures.find(([pattern]) => pattern.test(code ?? ''))
  return found?.[1] ?? { reason: 'other', what: `failed in the TLS handshake: ${message}` }
}

/** A name from a certificate, for the log. Whoever issued it could use any characters, also those that begin a line. */
export const printable = (name: string): string => name.replaceAll(/\p{Cc}/gu, '?')

/** `subject`: the name in the certificate, if it is known. */
export function badCertificate(code: string, subject = ''): TlsRefusal {
  const whose = subject === '' ? 'showed a certificate that' : `showed the certificate of ${printable(subject)}, which`
  return { reason: 'bad certificate', what: `${whose} ${badCertificates.get(code) ?? noIssuer} (${code})` }
}
