import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'

/** The first line of standard input. A person is asked for it, and does not see what they type. '' = there is none. */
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
      // Also after Ctrl-C, which does not reach the process while it reads in this way.
      lines.once('close', () => resolve(''))
    })
  } finally {
    stopping.removeEventListener('abort', stop)
    lines.close()
    if (stdin.isTTY) stderr.write('\n')
  }
}
