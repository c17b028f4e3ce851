import type { SaveProgress, ScanProgress, TailProgress } from '@gregor/console-api/responses'
import { api, ApiError, path } from '../../ui/index.ts'
import { EventParser } from './event-parser.ts'

interface Streams {
  readonly scan: ScanProgress
  readonly save: SaveProgress
  readonly tail: TailProgress
}

/** The caller stops reading after the final event. If the stream ends before that event, it has failed. */
export async function* eventsOf<Kind extends keyof Streams>(
  kind: Kind,
  topic: string,
  body: object,
  abort: AbortSignal
): AsyncGenerator<{ data: Streams[Kind]; id: string | undefined }> {
  const lost = (): never => {
    throw new ApiError(0, 'The connection to the broker was lost.')
  }
  const response = await api
    .open('POST', path`topics/${topic}/records/${kind}`, body, abort)
    .catch((error: ApiError) => (error.status === 0 ? lost() : Promise.reject(error)))
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader()
  const parser = new EventParser()
  for (;;) {
    const { value = lost() } = await reader.read().catch(lost)
    for (const { event, id, data } of parser.push(value)) {
      abort.throwIfAborted()
      if (event === 'error') throw failureOf(data)
      if (event === undefined) yield { id, data: JSON.parse(data) as Streams[Kind] }
    }
  }
}

function failureOf(data: string): ApiError {
  const failure = JSON.parse(data) as { error_code: number; message: string }
  return new ApiError(failure.error_code, failure.message)
}

/** True if an error from the broker or a proxy is likely to be temporary. */
export const isTransient = ({ status }: ApiError): boolean => [0, 429, 502, 503, 504].includes(status)

export const RETRY_MS = 1000
