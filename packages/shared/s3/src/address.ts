export interface S3Place {
  readonly bucket: string
  /** The store's URL, without a path. */
  readonly endpoint: string
  /** Defaults to the region in an AWS endpoint, or to us-east-1. */
  readonly region?: string | undefined
  /** Whether the bucket is part of the path instead of the host name. Defaults to true, except on AWS. */
  readonly pathStyle?: boolean | undefined
}

export interface S3Address {
  readonly bucket: string
  readonly region: string
  /** The bucket's URL, ending with a slash. */
  readonly url: string
}

export function addressOf({ bucket, endpoint, region, pathStyle }: S3Place): S3Address {
  const { protocol, host, hostname } = new URL(endpoint)
  const isAws = /\.amazonaws\.com(?:\.cn)?$/.test(hostname)
  // AWS certificates do not cover host names built from a bucket name that contains dots.
  const isPathStyle = pathStyle ?? (!isAws || bucket.includes('.'))
  const named = isAws ? /[.-]([a-z]{2}(?:-gov)?-[a-z]+-\d+)\./.exec(hostname)?.[1] : undefined
  return {
    bucket,
    region: region ?? named ?? 'us-east-1',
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
