import { err, ok, type Result } from '@gregor/base'
import type { SaslSettings } from '@gregor/config'
import { isScramMechanism, scramIterations, type ScramMechanism } from '@gregor/protocol'

/** A user that is created along with the cluster. Without such a user, no client could log in to add the first user. */
export interface BootstrapUser {
  readonly user: string
  readonly mechanism: ScramMechanism
  readonly iterations: number
  readonly secret: { readonly password: string } | { readonly salt: Buffer; readonly saltedPassword: Buffer }
}

const form = 'SCRAM-SHA-512=[name=admin,password="…"]'
const entryPattern = /\s*(SCRAM-SHA-\d+)\s*=\s*\[((?:[^\]"]|"[^"]*")*)\]\s*(?:,|$)/iy
const fieldPattern = /\s*(\w+)\s*=\s*(?:"([^"]*)"|([^",]*))\s*(?:,|$)/y

/** Parses `gregor.bootstrap.scram`, a comma-separated list of `kafka-storage format --add-scram` values (KIP-900). */
export function parseBootstrapUsers(text: string): Result<readonly BootstrapUser[], string> {
  const users: BootstrapUser[] = []
  const entries = matches(entryPattern, text)
  if (entries === undefined) return err(`must have the form ${form}`)
  for (const [, name = '', fields = ''] of entries) {
    const mechanism = name.toUpperCase()
    if (!isScramMechanism(mechanism))
      return err(`has the unknown mechanism ${mechanism}: use SCRAM-SHA-512 or SCRAM-SHA-256`)
    const pairs = matches(fieldPattern, fields)
    if (pairs === undefined) return err(`must have the form ${form}`)
    const user = readUser(mechanism, new Map(pairs.map(([, key = '', quoted, plain = '']) => [key, quoted ?? plain])))
    if (typeof user === 'string') return err(user)
    users.push(user)
  }
  return ok(users)
}

/** Returns the accounts that Kafka brokers use to log in to their own listeners. Kafka creates these accounts first. */
export function brokerAccounts(listeners: readonly SaslSettings[]): BootstrapUser[] {
  return listeners
    .flatMap(({ mechanisms }) => mechanisms.filter((mechanism) => mechanism.name !== 'OAUTHBEARER'))
    .flatMap(({ name, own }) =>
      own === undefined || !isScramMechanism(name)
        ? []
        : [{ user: own.user, mechanism: name, iterations: scramIterations.default, secret: { password: own.password } }]
    )
}

function readUser(mechanism: ScramMechanism, fields: ReadonlyMap<string, string>): BootstrapUser | string {
  const [user, password, salt, saltedPassword] = ['name', 'password', 'salt', 'saltedpassword'].map((key) =>
    fields.get(key)
  )
  const iterations = Number(fields.get('iterations') ?? scramIterations.default)
  if (user === undefined || user === '') return `needs a name for each user, as in ${form}`
  if (!(iterations >= scramIterations.min && iterations <= scramIterations.max)) {
    return `allows ${scramIterations.min} to ${scramIterations.max} iterations`
  }
  if (password !== undefined && password !== '') return { user, mechanism, iterations, secret: { password } }
  if (salt === undefined || saltedPassword === undefined) return `needs the password of ${user}, as in ${form}`
  const secret = { salt: Buffer.from(salt, 'base64'), saltedPassword: Buffer.from(saltedPassword, 'base64') }
  return { user, mechanism, iterations, secret }
}

/** Returns all matches of a pattern, or undefined if they do not cover the whole text. */
function matches(pattern: RegExp, text: string): RegExpExecArray[] | undefined {
  const found: RegExpExecArray[] = []
  for (let index = 0; index < text.length; index = pattern.lastIndex) {
    pattern.lastIndex = index
    const match = pattern.exec(text)
    if (match === null) return undefined
    found.push(match)
  }
  return found
}
