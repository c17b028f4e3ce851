import type { Config, ConfigKey, Problem } from '../../kit/index.ts'
import { accessKeys, checkAccess } from './s3-access-keys.ts'

const group = 'Bucket'

/** `defaults` holds the default values that differ between `s3-sink` and Confluent's connector. */
export function s3Keys(defaults: Readonly<Record<string, string>>): ConfigKey[] {
  const keys: ConfigKey[] = [
    {
      name: 's3.bucket.name',
      type: 'STRING',
      group,
      isRequired: true,
      isAddress: true,
      doc: 'The bucket, which must already exist.'
    },
    {
      name: 's3.region',
      type: 'STRING',
      group,
      isAddress: true,
      doc: "The bucket's region. If it is not set, the region in store.url or us-east-1 is used."
    },
    {
      name: 'store.url',
      type: 'STRING',
      group,
      isAddress: true,
      doc: "The URL of an S3-compatible store, without the bucket. The default is AWS's endpoint for the region."
    },
    {
      name: 's3.path.style.access.enabled',
      type: 'BOOLEAN',
      group,
      isAddress: true,
      doc: 'Whether the bucket is part of the path instead of the host name. If it is not set, the bucket is part of the host name only for AWS.'
    },
    {
      name: 'topics.dir',
      type: 'STRING',
      group,
      default: 'topics',
      doc: "The prefix of all objects, which may be empty. Each topic's directory is below it."
    },
    ...accessKeys
  ]
  return keys.map((key) => (key.name in defaults ? { ...key, default: defaults[key.name]! } : key))
}

export function endpointOf(config: Config): string {
  const region = config.optional('s3.region') ?? 'us-east-1'
  return config.optional('store.url') || `https://s3.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`
}

/** Returns an empty string, or a prefix that ends with a slash. */
export const prefixOf = (config: Config): string =>
  config
    .string('topics.dir')
    .split('/')
    .map((name) => name && `${name}/`)
    .join('')

const forms: readonly (readonly [key: string, pattern: RegExp, expected: string])[] = [
  ['s3.bucket.name', /^\w[\w.-]*$/, 'the name of a bucket, without s3:// or a path'],
  ['s3.region', /^[\w-]+$/, 'the name of a region, such as eu-west-1'],
  [
    'store.url',
    /^(?:https?:\/\/[^\s/\\?#@]+\/?)?$/,
    'a URL without a path or credentials, such as https://s3.example.com:9000'
  ],
  [
    'topics.dir',
    /^(?!(?:.*\/)?\.\.?(?:\/|$))[^\p{Cc}\p{Cs}]{0,200}$/u,
    'a path of at most 200 characters, with no . or .. segments'
  ]
]

export function checkS3(config: Config): Problem[] {
  const malformed = forms.flatMap(([key, pattern, expected]) => {
    const value = config.optional(key)
    if (value === undefined) return []
    const isValid = pattern.test(value) && (key !== 'store.url' || value === '' || URL.canParse(value))
    return isValid ? [] : [{ key, message: `${key} must be ${expected}.` }]
  })
  return [...malformed, ...checkAccess(config)]
}
