import type { BrokerConfigValues } from '@gregor/config'

type S3Key = 'bucket' | 'endpoint' | 'region' | 'path.style' | 'timeout.ms'
type CredentialKey = 'credentials' | 'access.key.id' | 'secret.access.key'

export type S3Settings = Pick<BrokerConfigValues, `gregor.tier.${S3Key | CredentialKey}`>

export interface S3Address {
  readonly bucket: string
  readonly region: string
  /** The bucket's URL, ending with a slash. */
  readonly url: string
}

/** Assumes that the settings were already validated as part of the node's config. */
export function addressOf(settings: S3Settings): S3Address {
  const bucket = settings['gregor.tier.bucket']!
  const { protocol, host, hostname } = new URL(settings['gregor.tier.endpoint']!)
  const isAws = /\.amazonaws\.com(?:\.cn)?$/.test(hostname)
  // AWS certificates do not cover host names built from a bucket name that contains dots.
  const isPathStyle = settings['gregor.tier.path.style'] ?? (!isAws || bucket.includes('.'))
  const named = isAws ? /[.-]([a-z]{2}(?:-gov)?-[a-z]+-\d+)\./.exec(hostname)?.[1] : undefined
  return {
    bucket,
    region: settings['gregor.tier.region'] ?? named ?? 'us-east-1',
    url: isPathStyle ? `${protocol}//${host}/${bucket}/` : `${protocol}//${bucket}.${host}/`
  }
}

/** Signature Version 4 escapes more characters than standard URL encoding does. */
const encode = (text: string): string =>
  encodeURIComponent(text).replaceAll(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`)

export function urlOf({ url }: S3Address, key: string, query: Readonly<Record<string, string | undefined>> = {}): URL {
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}=${encode(value)}`
  )
  return new URL(url + key.split('/').map(encode).join('/') + (pairs.length > 0 ? `?${pairs.join('&')}` : ''))
}
