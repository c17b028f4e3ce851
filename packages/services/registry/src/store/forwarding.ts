import { asError } from '@gregor/base'
import { type Caller, HttpError } from '@gregor/http'
import { Unavailable } from '@gregor/runtime'
import type { ResultOf, Change, ChangeName } from '../changes.ts'
import { errors, registryError } from '../core/errors.ts'
import { schemasTopic } from './schemas-topic.ts'

/** The HTTP path to which other brokers send changes. The leader of `_schemas` serves it. */
export const changesPath = '/schemas/changes'

/** This status means that the broker changed nothing. The sender should look up the leader again. */
export const MISDIRECTED = 421

export async function forward<Name extends ChangeName>(
  caller: Caller,
  leader: number,
  change: Change<Name>
): Promise<ResultOf<Name>> {
  const headers = { 'content-type': 'application/json' }
  const { status, body } = await caller
    .askBroker(leader, { method: 'POST', url: changesPath, headers, body: JSON.stringify(change) })
    .catch((error: unknown) => {
      const problem = asError(error).message
      throw errors.forwarding(
        `Broker ${leader}, the leader of ${schemasTopic}, may or may not have applied the change: ${problem}`
      )
    })
  const response: unknown = JSON.parse(body.toString())
  if (status === 200) return response as ResultOf<Name>
  const { error_code: code, message } = response as { readonly error_code: number; readonly message: string }
  throw status === MISDIRECTED || status === 503 ? new Unavailable(message) : registryError(code, message)
}

/** Whether a change may have been applied even though it failed with this error. */
export const isInDoubt = (error: unknown): error is HttpError =>
  error instanceof HttpError && [50002, 50003].includes(error.code)
