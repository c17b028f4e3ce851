import type { BrokerConfigValues } from '@gregor/config'
import type { Certificates } from './certificates.ts'
import { pemOf } from './pem.ts'
import { StoreError } from './store-error.ts'

type Version = 'TLSv1.2' | 'TLSv1.3'

/** How one end of a connection speaks TLS, in the form of Node's options. */
export interface TlsParameters {
  /** PEM, without a password. */
  readonly key?: string
  /** PEM: its own certificate, and those that vouch for it. */
  readonly cert?: string
  /** PEM. Only certificates that one of these vouches for are accepted; undefined = those that Node knows. */
  readonly ca?: string[]
  /** As in Java, every certificate in `ca` is an anchor, also one that is not self-signed. */
  readonly allowPartialTrustChain?: true
  readonly minVersion: Version
  readonly maxVersion: Version
  readonly ciphers?: string
}

/** Throws a StoreError when no version is left that is safe. */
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

/** Only the names of suites for older versions say how keys are exchanged: TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256. */
const versionOf = (suite: string): Version => (suite.includes('_WITH_') ? 'TLSv1.2' : 'TLSv1.3')

/** Java has IANA's names of cipher suites. OpenSSL has the same for TLS 1.3, and its own for TLS 1.2. */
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
