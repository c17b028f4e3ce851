import { setTimeout as pause } from 'node:timers/promises'
import { asError } from '@gregor/base'
import { httpRequest } from '@gregor/base/http'
import { type Gateway, GatewayRejection } from '../commands/sql/hand-over.ts'
import { CommandError } from '../errors.ts'

const POLL_MS = 100
const REDIRECTS_MAX = 20
/** The timeout is long, because a single statement includes planning the Flink job and uploading its jars. */
const STATEMENT_MS_MAX = 300_000

interface Page {
  readonly resultType: 'NOT_READY' | 'PAYLOAD' | 'EOS'
  readonly results?: { readonly data: readonly { readonly fields: readonly unknown[] }[] }
  readonly nextResultUri?: string | null
}

/** A client for the REST API of Flink's SQL gateway. */
export function flinkGateway(url: string): Gateway {
  async function send<Body>(method: string, path: string, signal: AbortSignal, body?: object): Promise<Body> {
    const request = {
      method,
      signal,
      redirectsMax: REDIRECTS_MAX,
      headers: { 'content-type': 'application/json' },
      body: body && JSON.stringify(body)
    }
    let reply: Body & { readonly errors?: readonly string[] }
    try {
      const response = await httpRequest({ ...request, url: new URL(url.replace(/\/+$/, '') + path) })
      reply = JSON.parse(await response.text()) as typeof reply
    } catch (cause) {
      const { message } = asError(signal.aborted ? signal.reason : cause)
      throw new CommandError(`no Flink SQL gateway responded at ${url}: ${message}`, { cause })
    }
    if (reply.errors !== undefined) throw new GatewayRejection(`Flink reported: ${rootCause(reply.errors.join('\n'))}`)
    return reply
  }

  async function run(session: string, statement: string): Promise<(readonly unknown[])[]> {
    const signal = AbortSignal.timeout(STATEMENT_MS_MAX)
    const { operationHandle } = await send<{ operationHandle: string }>('POST', `${session}/statements`, signal, {
      statement
    })
    const rows: (readonly unknown[])[] = []
    for (let path: Page['nextResultUri'] = `${session}/operations/${operationHandle}/result/0`; path;) {
      const page: Page = await send<Page>('GET', path, signal)
      const data = page.results?.data ?? []
      rows.push(...data.map(({ fields }) => fields))
      path = page.nextResultUri
      if (path && data.length === 0) await pause(page.resultType === 'NOT_READY' ? POLL_MS / 4 : POLL_MS)
    }
    return rows
  }

  return {
    async withSession(use) {
      const { sessionHandle } = await send<{ sessionHandle: string }>(
        'POST',
        '/v1/sessions',
        AbortSignal.timeout(30_000),
        {}
      )
      const session = `/v1/sessions/${sessionHandle}`
      try {
        return await use((statement) => run(session, statement))
      } finally {
        // The gateway also closes idle sessions by itself.
        await send('DELETE', session, AbortSignal.timeout(10_000)).catch(() => {})
      }
    }
  }
}

/** Returns the message of the innermost exception of a Java stack trace. */
function rootCause(trace: string): string {
  const messages = [...trace.matchAll(/^Caused by: [\w.$]+: ([^]*?)\n\t(?:at|\.\.\.) /gm)]
  return (messages.at(-1)?.[1] ?? trace.split('\n')[0]!).slice(0, 2000).trim()
}
