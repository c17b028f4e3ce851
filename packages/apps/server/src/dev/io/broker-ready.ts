import { get, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { addressText } from '@gregor/base'
import type { LocalBrokerLayout } from '../layout.ts'

/** Each request needs a timeout, because a frozen broker accepts connections but does not respond. */
const RESPONSE_TIMEOUT_MS = 2_000
/** More frequent polling would take CPU time away from the brokers while they start. */
const POLL_INTERVAL_MS = 100

/** Polls a broker until it is ready. Rejects if the process exits. On timeout, rejects with the last response. */
export async function brokerReady(
  { id, adminPort }: Pick<LocalBrokerLayout, 'id' | 'adminPort'>,
  options: { readonly host: string; readonly timeoutMs: number; readonly isRunning: () => boolean }
): Promise<void> {
  const { host, timeoutMs, isRunning } = options
  const deadline = performance.now() + timeoutMs
  let detail = 'no response yet'
  while (performance.now() < deadline) {
    if (!isRunning()) throw new Error(`broker ${id} exited during startup`)
    const response = await probe(`http://${addressText({ host, port: adminPort })}/readyz`)
    if (response?.ok === true) return
    if (response !== undefined) detail = response.text
    await sleep(POLL_INTERVAL_MS)
  }
  throw new Error(`broker ${id} is not ready after ${timeoutMs} ms: ${detail}`)
}

/** Returns undefined if there is no response. Avoids `fetch`, which costs 0.1 s of CPU time during startup. */
function probe(url: string): Promise<{ readonly ok: boolean; readonly text: string } | undefined> {
  return new Promise((resolve) => {
    const none = (): void => resolve(undefined)
    const onResponse = (response: IncomingMessage): void => {
      text(response).then((output) => resolve({ ok: response.statusCode === 200, text: output.trim() }), none)
    }
    get(url, { agent: false, signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS) }, onResponse).on('error', none)
  })
}
