import { Completer, isComplete, onOneLine } from '@gregor/sql/client'
import { isExpected } from '../../errors.ts'
import { runScript } from './run-script.ts'
import type { SqlContext } from './run-statement.ts'

const help = `End each statement with a semicolon. Tab completes topics, columns and keywords.
Ctrl-C cancels the running query, and Ctrl-D exits. SHOW TABLES; lists the topics.`

/** Reads and runs statements until the user exits. The prompt stays open if a statement fails. */
export async function runPrompt(context: SqlContext, follow: boolean): Promise<void> {
  const { session, client } = context
  // Fail now if the cluster cannot be reached, not after the user has typed a statement.
  await session.cluster.metadata([])
  const completer = new Completer({
    async topics() {
      const { topics } = await session.cluster.metadata(null)
      return topics.flatMap(({ name, isInternal }) => (isInternal || name === null ? [] : name)).toSorted()
    },
    run: (sql) => client.run(sql, { signal: session.stopping })
  })
  let script = ''
  let running: AbortController | undefined
  const prompt = context.terminal.openPrompt({
    complete: (line) => completeLine(completer, script, line),
    interrupt: () => running?.abort()
  })
  const stop = (): void => {
    running?.abort()
    prompt.close()
  }
  session.stopping.addEventListener('abort', stop)
  session.remark(help)
  try {
    while (!session.stopping.aborted) {
      const input = await prompt.read(script === '' ? 'sql> ' : '...> ')
      if (input === 'closed') return
      const word = input === 'interrupted' || script !== '' ? '' : input.line.trim()
      if (/^(?:exit|quit|\\q);?$/i.test(word)) return
      if (/^(?:help|\\?\?);?$/i.test(word)) session.remark(help)
      else script = input === 'interrupted' ? '' : `${script}${input.line}\n`
      if (!isComplete(script)) continue
      prompt.remember(onOneLine(script))
      running = new AbortController()
      await runScript(context, script, { follow, signal: running.signal }).catch((error: unknown) => {
        if (!isExpected(error)) throw error
        session.remark(`error: ${error.message}`)
      })
      script = ''
      completer.forget()
    }
  } finally {
    stop()
  }
}

async function completeLine(completer: Completer, earlierLines: string, line: string) {
  const text = earlierLines + line
  const { start, choices } = await completer.complete(text, text.length)
  const typed = text.slice(start)
  // The line editor inserts the common prefix of the completions, so keywords must match the case that the user is
  // typing in.
  const isLowerCase = /[a-z]/.test(typed)
  const words = choices.map(({ text: word, detail }) =>
    detail === 'keyword' && isLowerCase ? word.toLowerCase() : word
  )
  return { words, typed }
}
