export interface TlsRefusal {
  /** The metric label. Its values come from a small fixed set. */
  readonly reason: string
  /** The log message, which describes what the client did wrong and how to fix it. */
  readonly what: string
}

export interface TlsFailure {
  readonly authorizationError: string | undefined
  readonly code: string | undefined
  readonly message: string
}

const badCertificates: ReadonlyMap<string, string> = new Map([
  ['CERT_HAS_EXPIRED', 'has expired: renew it'],
  ['CERT_NOT_YET_VALID', 'is not valid yet: check the clocks'],
  ['INVALID_PURPOSE', 'is not valid for client authentication: it needs the extended key usage clientAuth']
])
const noIssuer = 'is not signed by any certificate in ssl.truststore.location: add its issuer there'

/** Known failures, matched by the suffix of the OpenSSL error code. */
const failures: readonly (readonly [code: RegExp, refusal: TlsRefusal])[] = [
  [
    /PEER_DID_NOT_RETURN_A_CERTIFICATE/,
    {
      reason: 'no certificate',
      what: 'presented no certificate, but this listener requires one: set ssl.keystore.location on the client'
    }
  ],
  [
    /ALERT_(?:UNKNOWN_CA|BAD_CERTIFICATE|CERTIFICATE_(?:UNKNOWN|EXPIRED|REVOKED)|UNSUPPORTED_CERTIFICATE)/,
    {
      reason: 'refused by client',
      what: "does not trust the certificate of this broker: the client's ssl.truststore.location must contain the issuer, and the certificate must include the host that the client connects to"
    }
  ],
  [
    /UNSUPPORTED_PROTOCOL|ALERT_PROTOCOL_VERSION|WRONG_VERSION_NUMBER|WRONG_SSL_VERSION/,
    { reason: 'version', what: 'supports no TLS version that ssl.enabled.protocols allows' }
  ],
  [
    /NO_SHARED_CIPHER|NO_SUITABLE|ALERT_HANDSHAKE_FAILURE/,
    { reason: 'cipher', what: 'has no cipher in common with this broker: check ssl.cipher.suites on both sides' }
  ],
  [/ERR_TLS_HANDSHAKE_TIMEOUT/, { reason: 'timeout', what: 'did not finish the TLS handshake in time' }],
  [
    /ECONNRESET|EPIPE/,
    {
      reason: 'closed by client',
      what: "closed the connection during the TLS handshake, which often means that it does not trust the certificate; check the client's log"
    }
  ]
]

export function tlsRefusal({ authorizationError, code, message }: TlsFailure): TlsRefusal {
  if (authorizationError !== undefined) return badCertificate(authorizationError)
  const found = failures.find(([pattern]) => pattern.test(code ?? ''))
  return found?.[1] ?? { reason: 'other', what: `failed the TLS handshake: ${message}` }
}

/** Sanitizes a certificate name for logging. A name can contain any character, including line breaks. */
export const printable = (name: string): string => name.replaceAll(/\p{Cc}/gu, '?')

export function badCertificate(code: string, subject = ''): TlsRefusal {
  const whose =
    subject === '' ? 'presented a certificate that' : `presented the certificate of ${printable(subject)}, which`
  return { reason: 'bad certificate', what: `${whose} ${badCertificates.get(code) ?? noIssuer} (${code})` }
}
