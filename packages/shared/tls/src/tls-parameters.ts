import type { BrokerConfigValues } from '@gregor/config'
import type { Certificates } from './certificates.ts'
import { pemOf } from './pem.ts'
import { StoreError } from './store-error.ts'

type Version = 'TLSv1.2' | 'TLSv1.3'

export interface TlsParameters {
  /** The unencrypted private key, in PEM format. */
  readonly key?: string
  /** The certificate chain, in PEM format. */
  readonly cert?: string
  /** The trusted certificates, in PEM format. If undefined, Node's built-in roots are trusted. */
  readonly ca?: string[]
  /** As in Java, every certificate in `ca` is a trust anchor, even if it is not self-signed. */
  readonly allowPartialTrustChain?: true
  readonly minVersion: Version
  readonly maxVersion: Version
  readonly ciphers?: string
}

/** Throws a StoreError if no secure TLS version is enabled. */
export function tlsParameters(
  { own, trusted }: Certificates,
  values: Pick<BrokerConfigValues, 'ssl.enabled.protocols' | 'ssl.cipher.suites'>
): TlsParameters {
  const suites = values['ssl.cipher.suites']
  const versions = (['TLSv1.2', 'TLSv1.3'] as const).filter(
    (version) =>
      values['ssl.enabled.protocols'].includes(version) &&
      (suites.length === 0 || suites.some((suite) => versionOf(suite) === version))
  )
  const [minVersion] = versions
  if (minVersion === undefined) {
    throw new StoreError(
      'ssl.enabled.protocols must include TLSv1.3 or TLSv1.2, and ssl.cipher.suites must include a cipher for that version'
    )
  }
  return {
    ...(own !== undefined && {
      key: own.key.export({ type: 'pkcs8', format: 'pem' }).toString(),
      cert: own.chain.map(({ raw }) => pemOf('CERTIFICATE', raw)).join('\n')
    }),
    ...(trusted !== undefined && {
      ca: trusted.map(({ raw }) => pemOf('CERTIFICATE', raw)),
      allowPartialTrustChain: true
    }),
    minVersion,
    maxVersion: versions.at(-1)!,
    ...(suites.length > 0 && { ciphers: suites.map(opensslName).join(':') })
  }
}

/** Only cipher suites from before TLS 1.3 name their key exchange, as in TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256. */
const versionOf = (suite: string): Version => (suite.includes('_WITH_') ? 'TLSv1.2' : 'TLSv1.3')

/** Java uses the IANA names of cipher suites. OpenSSL uses them for TLS 1.3, but has its own names for TLS 1.2. */
function opensslName(suite: string): string {
  if (versionOf(suite) === 'TLSv1.3') return suite
  return suite
    .replace(/^TLS_(?:RSA_WITH_)?/, '')
    .replace('_WITH_', '_')
    .replace(/_(\d+)_/, '$1_')
    .replace('_CBC', '')
    .replace('POLY1305_SHA256', 'POLY1305')
    .replaceAll('_', '-')
}
