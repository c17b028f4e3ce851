import { itemsOf, plural } from '@gregor/base/format'
import type { QueryFailure, QueryProgress, QuerySummary, ResponseLine } from '../response-lines.ts'

/** The JSON text of each value. Parsing the values would round 64-bit integers and decimals. */
export type Row = readonly string[]

export type Reply =
  | Exclude<ResponseLine, { readonly row: unknown } | { readonly deleted: unknown }>
  | { readonly row: Row; readonly isDeleted: boolean }

/**
 * Reads the response to `POST /v1/sql`, and yields the lines of each chunk together. The last reply is always `end` or
 * `error`, even if the connection breaks, so that a caller cannot mistake a partial result for a complete one.
 */
export async function* repliesOf(status: number, chunks: AsyncIterable<string>): AsyncGenerator<readonly Reply[]> {
  let rest = ''
  try {
    for await (const chunk of chunks) {
      const end = status === 200 ? chunk.lastIndexOf('\n') : -1
      if (end < 0) {
        rest += chunk
        continue
      }
      const replies = (rest + chunk.slice(0, end)).split('\n').flatMap(replyOf)
      rest = chunk.slice(end + 1)
      yield replies
      if (replies.some((reply) => 'end' in reply || 'error' in reply)) return
    }
  } catch {
    // A broken connection or an unparsable line is reported below as a response that ended early.
  }
  yield [{ error: status === 200 ? endedEarly : rejectionOf(status, rest) }]
}

/** Describes the records that a `follow=true` query has rejected. Returns undefined if there are none. */
export function rejectionText({ rejectedRecords = 0, lastRejection = '' }: QueryProgress): string | undefined {
  if (rejectedRecords === 0) return undefined
  return `The result leaves out ${plural(rejectedRecords, 'late or bad record')}. The last one is at ${lastRejection}`
}

/** False if VERIFY has left a view that is not known to equal its SELECT. */
export const isSound = ({ verdict = 'equal' }: QuerySummary): boolean => verdict === 'equal' || verdict === 'repaired'

const endedEarly: QueryFailure = {
  kind: 'unavailable',
  message: 'The response ended before the statement had finished, so the result is incomplete. Run the statement again.'
}

function replyOf(line: string): Reply[] {
  const [opening, name] = /^\{"(row|deleted)":/.exec(line) ?? []
  if (opening === undefined) return line.trim() === '' ? [] : [{ ...JSON.parse(line) } as Reply]
  const row = itemsOf(line.slice(opening.length, line.lastIndexOf('}')).trim()).map((item) => item.trim())
  return [{ row, isDeleted: name === 'deleted' }]
}

/**
 * If a request is rejected before it reaches the route, for example because it is unauthenticated, the response has
 * only a `message`.
 */
function rejectionOf(status: number, body: string): QueryFailure {
  const { error, message = `The server responded with HTTP status ${status}.` } = parsed(body)
  if (error?.message !== undefined) return error
  return { kind: status === 401 || status === 403 ? 'forbidden' : 'unavailable', message }
}

function parsed(body: string): { readonly error?: QueryFailure; readonly message?: string } {
  try {
    return { ...JSON.parse(body) } as object
  } catch {
    return {}
  }
}
