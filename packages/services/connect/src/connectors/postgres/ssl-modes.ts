/** The values of libpq's `sslmode`. */
export const sslModes = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] as const

export type SslMode = (typeof sslModes)[number]

/** Explains why `verify-ca` is refused without a root certificate. `key` is the setting that would name one. */
export const missingRootCertificate = (key: string): string =>
  `The TLS mode verify-ca needs a root certificate in ${key}. It does not check the host name, so it would accept any certificate of a public authority. To trust the public authorities, use verify-full.`
