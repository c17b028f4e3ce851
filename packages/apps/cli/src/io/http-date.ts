import { addressText } from '@gregor/base'

const TIMEOUT_MS = 2000

/** The time in the Date header of an HTTP server, and the duration of the request; undefined when there is no answer. */
export async function httpDate(host: string, port: number): Promise<{ dateMs: number; tookMs: number } | undefined> {
  const startedMs = performance.now()
  try {
    const address = `http://${addressText({ host, port })}/healthz`
    const response = await fetch(address, { signal: AbortSignal.timeout(TIMEOUT_MS), redirect: 'error' })
    const tookMs = performance.now() - startedMs
    await response.body?.cancel()
    const dateMs = Date.parse(response.headers.get('date') ?? '')
    return Number.isNaN(dateMs) ? undefined : { dateMs, tookMs }
  } catch {
    return undefined
  }
}
