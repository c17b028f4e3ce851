import { readFile } from 'node:fs/promises'
import { asError } from '@gregor/base'
import { AwsV4Signer } from 'aws4fetch'
import { bodyOf, BucketError } from '../bucket.ts'
import type { Credentials } from '../credentials.ts'
import { errorSummary } from '../refusals.ts'
import { textOf } from '../xml.ts'
import type { HttpResponse, HttpRequest } from './http-client.ts'

export type AccessKey = Pick<Credentials, 'accessKeyId' | 'secretAccessKey'>

/** Credentials of the host. `keys` takes them from the environment, and the other sources assume an AWS role. */
export interface CredentialSource {
  readonly source: keyof typeof sourcesByName
  /** Environment variables, with the standard AWS names. */
  readonly environment: Readonly<Record<string, string | undefined>>
}

/** A role that is assumed with the given credentials. */
export interface Role {
  readonly arn: string
  readonly sessionName: string
  readonly externalId?: string | undefined
  /** The URL of the token service. Defaults to that of AWS in the bucket's region. */
  readonly endpoint?: string | undefined
}

interface SourceContext extends Pick<CredentialSource, 'environment'> {
  readonly region: string
  readonly send: (request: Omit<HttpRequest, 'signal'>) => Promise<HttpResponse>
}

/** Looks up a field by its AWS name in the data that a credential source returned. */
type Fields = (name: 'AccessKeyId' | 'SecretAccessKey' | 'Token' | 'Expiration') => unknown

const sourcesByName = { keys: ofKeys, 'web-identity': ofWebIdentity, container: ofContainer, instance: ofInstance }

/** Queries only the given source. Trying every source would send requests that the operator did not intend. */
export async function fetchCredentials(
  given: AccessKey | CredentialSource,
  context: Omit<SourceContext, 'environment'>
): Promise<Credentials> {
  try {
    if ('source' in given) return credentialsOf(await sourcesByName[given.source]({ ...context, ...given }))
    return credentialsOf(fieldsOf({ AccessKeyId: given.accessKeyId, SecretAccessKey: given.secretAccessKey }))
  } catch (cause) {
    throw failureOf('there are no credentials for the bucket', cause)
  }
}

export async function assumeRole(
  { arn, sessionName, externalId, endpoint }: Role,
  credentials: Credentials,
  context: Omit<SourceContext, 'environment'>
): Promise<Credentials> {
  const { region } = context
  const form = { Action: 'AssumeRole', RoleArn: arn, RoleSessionName: sessionName }
  try {
    const { text: body, ...request } = stsRequest(
      endpoint,
      region,
      externalId ? { ...form, ExternalId: externalId } : form
    )
    const signer = new AwsV4Signer({ ...credentials, ...request, url: request.url.href, body, service: 'sts', region })
    const headers = Object.fromEntries((await signer.sign()).headers)
    return credentialsOf(stsFields(await fetchText(context, { ...request, headers })))
  } catch (cause) {
    throw failureOf(`the role ${arn} cannot be assumed`, cause)
  }
}

function failureOf(what: string, cause: unknown): BucketError {
  const isTransient = cause instanceof BucketError && cause.isTransient
  const details = { culprit: 'credentialSource', isTransient, cause } as const
  return new BucketError(isTransient ? 'unavailable' : 'forbidden', `${what}: ${asError(cause).message}`, details)
}

function stsRequest(endpoint: string | undefined, region: string, form: Readonly<Record<string, string>>) {
  const domain = region.startsWith('cn-') ? 'amazonaws.com.cn' : 'amazonaws.com'
  const text = new URLSearchParams({ Action: form['Action']!, Version: '2011-06-15', ...form }).toString()
  return {
    method: 'POST',
    url: new URL(endpoint ?? `https://sts.${region}.${domain}`),
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
    body: bodyOf(Buffer.from(text)),
    text
  } as const
}

function stsFields(xml: string): Fields {
  return (name) => textOf(xml, name === 'Token' ? 'SessionToken' : name)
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

function ofKeys({ environment }: SourceContext): Fields {
  const { AWS_ACCESS_KEY_ID: AccessKeyId, AWS_SECRET_ACCESS_KEY: SecretAccessKey, AWS_SESSION_TOKEN } = environment
  if (AccessKeyId !== undefined) return fieldsOf({ AccessKeyId, SecretAccessKey, Token: AWS_SESSION_TOKEN })
  throw new BucketError('forbidden', 'AWS_ACCESS_KEY_ID is not set', { culprit: 'environment' })
}

async function ofWebIdentity(sources: SourceContext): Promise<Fields> {
  const { environment, region } = sources
  const request = stsRequest(environment['AWS_ENDPOINT_URL_STS'], region, {
    Action: 'AssumeRoleWithWebIdentity',
    RoleArn: required(sources, 'AWS_ROLE_ARN'),
    RoleSessionName: environment['AWS_ROLE_SESSION_NAME'] ?? 'gregor',
    // Kubernetes replaces the token file before the token expires.
    WebIdentityToken: await readToken(required(sources, 'AWS_WEB_IDENTITY_TOKEN_FILE'))
  })
  return stsFields(await fetchText(sources, request))
}

async function ofContainer(sources: SourceContext): Promise<Fields> {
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
async function ofInstance(sources: SourceContext): Promise<Fields> {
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

async function fetchText({ send }: Pick<SourceContext, 'send'>, request: Omit<HttpRequest, 'signal'>): Promise<string> {
  const { status, body } = await send(request)
  const text = body.toString().trim()
  if (status === 200) return text
  const message = `${request.url.origin} responded with ${errorSummary(status, text)}. Check that the role is correct and that this host is allowed to assume it`
  throw new BucketError('unavailable', message, { isTransient: status >= 500 || status === 429 })
}

function required({ environment }: SourceContext, name: string): string {
  const value = environment[name]
  if (value === undefined) throw new Error(`the environment variable ${name} is not set`)
  return value
}

const readToken = async (path: string): Promise<string> => (await readFile(path, 'utf8')).trim()

function fieldsOf(fields: Readonly<Record<string, unknown>> | null): Fields {
  return (name) => fields?.[name]
}

function jsonFields(text: string): Fields {
  try {
    return fieldsOf(JSON.parse(text) as Record<string, unknown> | null)
  } catch {
    // Do not rethrow the parser's error. It quotes the response text, which may contain secrets.
    throw new Error('the response is not valid JSON')
  }
}
