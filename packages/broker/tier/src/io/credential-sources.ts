import { readFile } from 'node:fs/promises'
import { asError } from '@gregor/base'
import { bodyOf, BucketError } from '../bucket.ts'
import type { S3Settings } from '../s3/address.ts'
import type { Credentials } from '../s3/credentials.ts'
import { TransientError, errorSummary } from '../s3/refusals.ts'
import { textOf } from '../s3/xml.ts'
import type { HttpResponse, HttpRequest } from './http-client.ts'

export interface CredentialSources {
  readonly settings: S3Settings
  readonly region: string
  /** Environment variables, with the standard AWS names. */
  readonly environment: Readonly<Record<string, string | undefined>>
  readonly send: (request: Omit<HttpRequest, 'signal'>) => Promise<HttpResponse>
}

/** Looks up a field by its AWS name in the data that a credential source returned. */
type Fields = (name: 'AccessKeyId' | 'SecretAccessKey' | 'Token' | 'Expiration') => unknown

const sourcesByName: Readonly<Record<string, (sources: CredentialSources) => Fields | Promise<Fields>>> = {
  keys: ofKeys,
  'web-identity': ofWebIdentity,
  container: ofContainer,
  instance: ofInstance
}

/** Queries only the configured source. Trying every source would send requests that the operator did not intend. */
export async function fetchCredentials(sources: CredentialSources): Promise<Credentials> {
  const name = sources.settings['gregor.tier.credentials']
  try {
    return credentialsOf(await sourcesByName[name]!(sources))
  } catch (cause) {
    const message = `there are no credentials for the bucket (gregor.tier.credentials=${name}): ${asError(cause).message}`
    throw cause instanceof TransientError ? new TransientError(message) : new BucketError('forbidden', message)
  }
}

function credentialsOf(fields: Fields): Credentials {
  const expiration = fields('Expiration')
  const expiresMs = typeof expiration === 'string' ? Date.parse(expiration) : Infinity
  if (Number.isNaN(expiresMs)) throw new Error('the expiration time cannot be parsed')
  const word = (name: Parameters<Fields>[0]): string => {
    const value = fields(name)
    // Reject invalid characters here. Otherwise, the error about an invalid HTTP header would leak the value.
    if (typeof value === 'string' && /^[!-~]+$/.test(value)) return value
    throw new Error(`${name} is missing, or contains spaces or invalid characters`)
  }
  const token = fields('Token') ? { sessionToken: word('Token') } : {}
  return { accessKeyId: word('AccessKeyId'), secretAccessKey: word('SecretAccessKey'), ...token, expiresMs }
}

function ofKeys({ settings, environment }: CredentialSources): Fields {
  const id = settings['gregor.tier.access.key.id']
  const fields: Readonly<Record<string, string | undefined>> =
    id === undefined
      ? {
          AccessKeyId: environment['AWS_ACCESS_KEY_ID'],
          SecretAccessKey: environment['AWS_SECRET_ACCESS_KEY'],
          Token: environment['AWS_SESSION_TOKEN']
        }
      : { AccessKeyId: id, SecretAccessKey: settings['gregor.tier.secret.access.key'] }
  if (fields['AccessKeyId'] !== undefined) return (name) => fields[name]
  throw new Error(
    'set gregor.tier.access.key.id and gregor.tier.secret.access.key, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment. ' +
      'To use an AWS role, set gregor.tier.credentials to web-identity, container or instance'
  )
}

async function ofWebIdentity(sources: CredentialSources): Promise<Fields> {
  const { environment, region } = sources
  const form = new URLSearchParams({
    Action: 'AssumeRoleWithWebIdentity',
    Version: '2011-06-15',
    RoleArn: required(sources, 'AWS_ROLE_ARN'),
    RoleSessionName: environment['AWS_ROLE_SESSION_NAME'] ?? 'gregor',
    // Kubernetes replaces the token file before the token expires.
    WebIdentityToken: await readToken(required(sources, 'AWS_WEB_IDENTITY_TOKEN_FILE'))
  })
  const domain = region.startsWith('cn-') ? 'amazonaws.com.cn' : 'amazonaws.com'
  const xml = await fetchText(sources, {
    method: 'POST',
    url: new URL(environment['AWS_ENDPOINT_URL_STS'] ?? `https://sts.${region}.${domain}`),
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
    body: bodyOf(Buffer.from(form.toString()))
  })
  return (name) => textOf(xml, name === 'Token' ? 'SessionToken' : name)
}

async function ofContainer(sources: CredentialSources): Promise<Fields> {
  const { environment } = sources
  const path = environment['AWS_CONTAINER_CREDENTIALS_RELATIVE_URI']
  const url =
    path === undefined
      ? new URL(required(sources, 'AWS_CONTAINER_CREDENTIALS_FULL_URI'))
      : new URL(path, 'http://169.254.170.2')
  const file = environment['AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE']
  const authorization = file === undefined ? environment['AWS_CONTAINER_AUTHORIZATION_TOKEN'] : await readToken(file)
  return jsonFields(await fetchText(sources, { method: 'GET', url, headers: authorization ? { authorization } : {} }))
}

/** Uses version 2 of the EC2 instance metadata service. */
async function ofInstance(sources: CredentialSources): Promise<Fields> {
  const service = sources.environment['AWS_EC2_METADATA_SERVICE_ENDPOINT'] ?? 'http://169.254.169.254'
  const token = await fetchText(sources, {
    method: 'PUT',
    url: new URL('/latest/api/token', service),
    headers: { 'x-aws-ec2-metadata-token-ttl-seconds': '60' }
  })
  const get = (role: string): Promise<string> =>
    fetchText(sources, {
      method: 'GET',
      url: new URL(`/latest/meta-data/iam/security-credentials/${role}`, service),
      headers: { 'x-aws-ec2-metadata-token': token }
    })
  return jsonFields(await get(await get('')))
}

async function fetchText({ send }: CredentialSources, request: Omit<HttpRequest, 'signal'>): Promise<string> {
  const { status, body } = await send(request)
  const text = body.toString().trim()
  if (status === 200) return text
  const message = `${request.url.origin} responded with ${errorSummary(status, text)}. Check that the role is correct and that this host is allowed to assume it`
  throw status >= 500 || status === 429 ? new TransientError(message) : new Error(message)
}

function required({ environment }: CredentialSources, name: string): string {
  const value = environment[name]
  if (value === undefined) throw new Error(`the environment variable ${name} is not set`)
  return value
}

const readToken = async (path: string): Promise<string> => (await readFile(path, 'utf8')).trim()

function jsonFields(text: string): Fields {
  try {
    const fields = JSON.parse(text) as Readonly<Record<string, unknown>> | null
    return (name) => fields?.[name]
  } catch {
    // Do not rethrow the parser's error. It quotes the response text, which may contain secrets.
    throw new Error('the response is not valid JSON')
  }
}
