import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'

/** Reads the first line of standard input, or '' if there is none. In a terminal, shows a prompt and disables echo. */
export async function readSecret(prompt: string, stopping: AbortSignal): Promise<string> {
  const { stdin, stderr } = process
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() })
  const lines = createInterface({ input: stdin, output: silent, terminal: stdin.isTTY })
  const stop = (): void => lines.close()
  stopping.addEventListener('abort', stop)
  if (stdin.isTTY) stderr.write(prompt)
  try {
    return await new Promise<string>((resolve) => {
      lines.once('line', resolve)
      // This also handles Ctrl-C, which sends no signal while the terminal is in raw mode.
      lines.once('close', () => resolve(''))
    })
  } finally {
    stopping.removeEventListener('abort', stop)
    lines.close()
    if (stdin.isTTY) stderr.write('\n')
  }
}
