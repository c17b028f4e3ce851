import { type Reply, repliesOf } from '@gregor/sql/client'
import { api, ApiError } from '../../ui/index.ts'

/** The last reply is `end` or `error`. Throws if the broker does not respond. */
export async function* runSql(sql: string, follow: boolean, abort?: AbortSignal): AsyncGenerator<readonly Reply[]> {
  const response = await api.send('POST', follow ? 'sql?follow=true' : 'sql', { sql }, abort).catch(() => {
    throw new ApiError(0, 'The broker did not respond.')
  })
  yield* repliesOf(response.status, chunksOf(response))
}

/** Safari cannot iterate over a stream. */
async function* chunksOf({ body }: Response): AsyncGenerator<string> {
  const reader = body!.pipeThrough(new TextDecoderStream()).getReader()
  for (let read = await reader.read(); !read.done; read = await reader.read()) yield read.value
}
