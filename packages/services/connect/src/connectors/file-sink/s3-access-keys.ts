import type { Config, ConfigKey, Problem } from '../../kit/index.ts'

export const ACCESS_KEY = 'aws.access.key.id'
export const SECRET_KEY = 'aws.secret.access.key'
export const ROLE = 's3.credentials.provider.sts.role.arn'
export const SESSION_NAME = 's3.credentials.provider.sts.role.session.name'
export const EXTERNAL_ID = 's3.credentials.provider.sts.role.external.id'
export const ENCRYPTION = 's3.ssea.name'
export const KMS_KEY = 's3.sse.kms.key.id'
const PROVIDER = 's3.credentials.provider.class'
const ROLE_PROVIDER = 'io.confluent.connect.s3.auth.AwsAssumeRoleCredentialsProvider'

const group = 'Access'

export const accessKeys: readonly ConfigKey[] = [
  {
    name: ACCESS_KEY,
    type: 'STRING',
    group,
    doc: "The access key. Without it, the connector uses the broker's credentials, if the broker's `connect.s3.credentials` allows that."
  },
  { name: SECRET_KEY, type: 'PASSWORD', group, doc: 'The secret for aws.access.key.id.' },
  {
    name: ROLE,
    type: 'STRING',
    group,
    isAddress: true,
    doc: "A role that the connector assumes, with its access key or the broker's credentials."
  },
  { name: SESSION_NAME, type: 'STRING', group, default: 'gregor', doc: "The name of the role's sessions." },
  { name: EXTERNAL_ID, type: 'STRING', group, doc: "The external id, if the role's trust policy requires one." },
  {
    name: PROVIDER,
    type: 'CLASS',
    group,
    choices: [
      'com.amazonaws.auth.DefaultAWSCredentialsProviderChain',
      'software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider',
      ROLE_PROVIDER
    ],
    doc: "Confluent's name for the way in which the keys above are used. It is optional, but must agree with them."
  },
  {
    name: ENCRYPTION,
    type: 'STRING',
    group,
    choices: ['', 'AES256', 'aws:kms'],
    doc: "The server-side encryption of the objects. By default, the bucket's own setting applies."
  },
  {
    name: KMS_KEY,
    type: 'STRING',
    group,
    doc: "The id, alias or ARN of the key for `aws:kms`. The default is the account's key for S3."
  }
]

export function checkAccess(config: Config): Problem[] {
  const has = (key: string): boolean => Boolean(config.given.get(key)?.trim())
  const assumesRole = has(PROVIDER) ? config.optional(PROVIDER) === ROLE_PROVIDER : has(ROLE)
  const rules: readonly (readonly [isBroken: boolean, key: string, rule: string])[] = [
    [has(ACCESS_KEY) && !has(SECRET_KEY), SECRET_KEY, `is required with ${ACCESS_KEY}`],
    [has(SECRET_KEY) && !has(ACCESS_KEY), ACCESS_KEY, `is required with ${SECRET_KEY}`],
    [assumesRole && !has(ROLE), ROLE, `is required with ${ROLE_PROVIDER}`],
    [has(ROLE) && !assumesRole, PROVIDER, `must be ${ROLE_PROVIDER}, or not be set, to assume a role`],
    [has(EXTERNAL_ID) && !has(ROLE), EXTERNAL_ID, `has an effect only with ${ROLE}`],
    [config.string(SESSION_NAME) !== 'gregor' && !has(ROLE), SESSION_NAME, `has an effect only with ${ROLE}`],
    [
      has(KMS_KEY) && config.optional(ENCRYPTION) !== 'aws:kms',
      KMS_KEY,
      `has an effect only with ${ENCRYPTION}=aws:kms`
    ],
    [!/^[!-~]*$/.test(config.optional(KMS_KEY) ?? ''), KMS_KEY, 'must be the id, alias or ARN of a key']
  ]
  return rules.flatMap(([isBroken, key, rule]) => (isBroken ? [{ key, message: `${key} ${rule}.` }] : []))
}
