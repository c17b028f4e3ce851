import { sentence } from '@gregor/base/format'
import { KafkaError } from '@gregor/client'
import type { LinkProblem } from '@gregor/metadata'
import { errorOf } from '../errors.ts'

/** The result of a link command that could not be carried out. */
export interface Refusal {
  readonly refusal: keyof typeof statuses
  readonly problems: readonly LinkProblem[]
}

const statuses = { invalid: 400, 'not-found': 404, conflict: 409, unavailable: 503 }

export function refusalError(refused: Refusal): KafkaError {
  const { refusal, problems } = refused
  const message = problems.map((one) => `${asSentence(one.message)} ${one.nextStep}`).join(' ')
  const reason = problems.some(({ code }) => code === 'too-old') ? 'too-old' : 'link-refused'
  return errorOf({ status: statuses[refusal], message, reason, fields: refused })
}

/** Invalid settings are a usage error instead. */
export const refusalOf = (error: unknown): Refusal | undefined =>
  error instanceof KafkaError && 'refusal' in Object(error.fields) ? (error.fields as Refusal) : undefined

/**
 * Formats a problem's message as a sentence. Depending on its origin, the message may be a clause or already a
 * sentence.
 */
export const asSentence = (message: string): string =>
  /^[a-z]+,? /.test(message) ? sentence(message.replace(/\.$/, '')) : `${message.replace(/\.$/, '')}.`
