import type { BrokerConfig } from '@gregor/config'
import type { Reject } from './config-file.ts'

const ENABLE = 'remote.log.storage.system.enable'
const BUCKET = 'gregor.tier.bucket'
const ENDPOINT = 'gregor.tier.endpoint'
const KEY_ID = 'gregor.tier.access.key.id'
const SECRET = 'gregor.tier.secret.access.key'
const SOURCE = 'gregor.tier.credentials'

interface Findings {
  readonly reject: Reject
  readonly warn: (message: string) => void
}

/** A Kafka config file that enables tiered storage without a bucket is accepted, but tiered storage stays disabled. */
export function checkTierConfig(config: BrokerConfig, findings: Findings): BrokerConfig {
  const { values, explicit } = config
  const own = [...explicit.keys()].find((key) => key.startsWith('gregor.tier.'))
  if (!values[ENABLE]) {
    if (own !== undefined) findings.warn(`${own} has no effect without ${ENABLE}=true`)
    return config
  }
  if (own === undefined) {
    findings.warn(
      `${ENABLE} is ignored without ${BUCKET} and ${ENDPOINT}: Gregor has a built-in S3 client and does not load plugins`
    )
    return { values: { ...values, [ENABLE]: false }, explicit: new Map([...explicit, [ENABLE, 'false']]) }
  }
  checkLocation(config, findings)
  checkCredentials(config, findings)
  return config
}

function checkLocation({ values }: BrokerConfig, { reject }: Findings): void {
  const endpoint = values[ENDPOINT]
  if (values[BUCKET] === undefined) reject(BUCKET, `is required with ${ENABLE}=true: the name of an existing bucket`)
  if (endpoint === undefined || !URL.canParse(endpoint)) {
    reject(ENDPOINT, 'is required: the URL of the object store, as in https://s3.eu-west-1.amazonaws.com')
  }
  // An object key that contains a `.` or `..` segment cannot be expressed as a URL.
  if (/(?:^|\/)\.\.?(?:\/|$)/.test(values['gregor.tier.prefix'])) {
    reject('gregor.tier.prefix', 'must not contain . or .. as a path segment')
  }
}

function checkCredentials({ values }: BrokerConfig, { reject }: Findings): void {
  const [hasId, hasSecret] = [values[KEY_ID] !== undefined, values[SECRET] !== undefined]
  if (hasId !== hasSecret) reject(hasId ? SECRET : KEY_ID, `is required with ${hasId ? KEY_ID : SECRET}`)
  else if (hasId && values[SOURCE] !== 'keys')
    reject(KEY_ID, `has no effect with ${SOURCE}=${values[SOURCE]}: remove one of the two`)
}
