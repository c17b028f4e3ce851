import { sentence } from '@gregor/base/format'
import { InvalidInputError, KafkaError } from '@gregor/client'
import type { CommandKind, LinkCommand, LinkResult, LinkResults, Refusal } from '@gregor/link'
import { ErrorCode } from '@gregor/protocol'
import { callAdminPort, urlWith } from '../admin-port.ts'
import { ConflictError } from '../errors.ts'
import type { Session } from '../session.ts'

/** The broker routes that pass a command to the broker that manages links. */
export const linkStatusPath = '/links/status'
export const linkCommandPath = '/links/commands'

const STATUS_TIMEOUT_MS = 10_000
/** A command enforces its own time limit, which is `WAIT_MS_MAX` plus the time for a few short steps. */
const COMMAND_TIMEOUT_MS = 600_000
export const WAIT_MS_MAX = 480_000

/** Runs a command. If it is refused, throws an error whose `cause` is the `Refusal`. */
export async function callLinks<Kind extends CommandKind>(
  session: Session,
  kind: Kind,
  input: Omit<LinkCommand<Kind>, 'kind'> & { readonly name?: string | undefined }
): Promise<LinkResults[Kind]> {
  // The port may belong to the other cluster, if both run on the same host.
  const cluster = (await session.cluster.metadata([])).clusterId ?? ''
  const request =
    kind === 'status'
      ? { url: urlWith(linkStatusPath, { name: input.name, cluster }), timeoutMs: STATUS_TIMEOUT_MS }
      : ({
          method: 'POST',
          url: urlWith(`${linkCommandPath}/${kind}`, { cluster }),
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify(input),
          timeoutMs: COMMAND_TIMEOUT_MS
        } as const)
  const { body } = await callAdminPort<LinkResult<Kind>>(session, { runsOn: 'any broker', ...request })
  if ('refusal' in body) throw errorOf(body)
  return body
}

function errorOf(refused: Refusal): KafkaError {
  const message = refused.problems.map((one) => `${asSentence(one.message)} ${one.nextStep}`).join(' ')
  const errors = {
    invalid: () => new InvalidInputError(message),
    'not-found': () => new KafkaError(message, { code: ErrorCode.RESOURCE_NOT_FOUND }),
    conflict: () => new ConflictError(message),
    unavailable: () => new KafkaError(message)
  }
  return Object.assign(errors[refused.refusal](), { cause: refused })
}

export const refusalOf = (error: unknown): Refusal | undefined =>
  error instanceof KafkaError && 'refusal' in Object(error.cause) ? (error.cause as Refusal) : undefined

/**
 * Formats a problem's message as a sentence. Depending on its origin, the message may be a clause or already a
 * sentence.
 */
export const asSentence = (message: string): string =>
  /^[a-z]+,? /.test(message) ? sentence(message.replace(/\.$/, '')) : `${message.replace(/\.$/, '')}.`
