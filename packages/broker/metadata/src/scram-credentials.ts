import type { ConfigurationsImage } from '@gregor/config'
import { scramMechanismNames, type ScramCredential, type ScramMechanism } from '@gregor/protocol'
import { type ConfigRecord, configRecord } from './records.ts'

/**
 * Credentials are stored as configs of a non-Kafka resource type, so that earlier versions preserve them. There is one
 * resource per user, with one key per mechanism. The values use the format that Kafka used in ZooKeeper (KIP-84).
 */
export const SCRAM_RESOURCE_TYPE = 1_002

/** The resource name of the config that stores the cluster's secret. It is not a valid user name. */
const nobody = ''
const secretKey = 'secret'

interface StoredScramCredential extends ScramCredential {
  /**
   * An id that is chosen when the credential is created and is kept when the password changes. It lets a broker detect
   * that a user was removed and re-added, even if the broker applies both records together. Credentials from 0.2.0,
   * from Kafka or from the config file have no id.
   */
  readonly accountId?: string | undefined
}

/** Adds or replaces a user's credential for one mechanism. Passing undefined removes the credential. */
export function scramCredentialRecord(
  user: string,
  mechanism: ScramMechanism,
  credential: StoredScramCredential | undefined
): ConfigRecord {
  const value = credential === undefined ? undefined : format(credential)
  return configRecord(SCRAM_RESOURCE_TYPE, user, mechanism, value)
}

export function scramCredential(
  image: Pick<ConfigurationsImage, 'configOverrides'>,
  user: string,
  mechanism: ScramMechanism
): StoredScramCredential | undefined {
  if (user === nobody) return undefined
  const text = image.configOverrides(SCRAM_RESOURCE_TYPE, user).get(mechanism)
  return text === undefined ? undefined : parse(text)
}

export function scramMechanismsOf(image: Pick<ConfigurationsImage, 'configOverrides'>, user: string): ScramMechanism[] {
  if (user === nobody) return []
  const known = image.configOverrides(SCRAM_RESOURCE_TYPE, user)
  return scramMechanismNames.filter((mechanism) => known.has(mechanism))
}

export function scramUsers(image: Pick<ConfigurationsImage, 'configResources'>): string[] {
  return [...image.configResources()]
    .filter(({ type, name }) => type === SCRAM_RESOURCE_TYPE && name !== nobody)
    .map(({ name }) => name)
}

/** A random secret that lets all brokers derive the same salt for an unknown user. Undefined until a user exists. */
export function scramSecret(image: Pick<ConfigurationsImage, 'configOverrides'>): Buffer | undefined {
  const text = image.configOverrides(SCRAM_RESOURCE_TYPE, nobody).get(secretKey)
  return text === undefined ? undefined : Buffer.from(text, 'base64')
}

export function scramSecretRecord(secret: Uint8Array): ConfigRecord {
  const value = Buffer.from(secret).toString('base64')
  return configRecord(SCRAM_RESOURCE_TYPE, nobody, secretKey, value)
}

function format({ salt, storedKey, serverKey, iterations, accountId }: StoredScramCredential): string {
  const [saltText, stored, server] = [salt, storedKey, serverKey].map((bytes) => bytes.toString('base64'))
  const text = `salt=${saltText},stored_key=${stored},server_key=${server},iterations=${iterations}`
  return accountId === undefined ? text : `${text},account_id=${accountId}`
}

function parse(text: string): StoredScramCredential {
  const fields = new Map(text.split(',').map((field) => splitAt(field, field.indexOf('='))))
  const bytes = (name: string): Buffer => Buffer.from(fields.get(name) ?? '', 'base64')
  return {
    salt: bytes('salt'),
    storedKey: bytes('stored_key'),
    serverKey: bytes('server_key'),
    iterations: Number(fields.get('iterations')),
    accountId: fields.get('account_id')
  }
}

const splitAt = (text: string, index: number): [string, string] => [text.slice(0, index), text.slice(index + 1)]
