import { createInterface } from 'node:readline'
import { CommandError } from '../errors.ts'

/** Asks a question whose default is no. Resolves with false if there is no terminal, and rejects on Ctrl-C or Ctrl-D. */
export async function confirm(question: string): Promise<boolean> {
  if (!process.stdin.isTTY || !process.stderr.isTTY) return false
  const lines = createInterface({ input: process.stdin, output: process.stderr, prompt: `${question} [y/N] ` })
  try {
    lines.prompt()
    for await (const line of lines) {
      if (/^\s*(?:y|yes|n|no|)\s*$/i.test(line)) return /y/i.test(line)
      lines.prompt()
    }
  } finally {
    lines.close()
  }
  process.stderr.write('\n')
  throw new CommandError('cancelled; nothing was changed')
}
