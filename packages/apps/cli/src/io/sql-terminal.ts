import { type CompleterResult, createInterface } from 'node:readline'
import type { Prompt, PromptOptions, SqlTerminal } from '../commands/sql/terminal.ts'
import { isFile, ProgressMeter } from './progress-meter.ts'
import { HISTORY_MAX, historyFile, SqlHistory } from './sql-history.ts'

export function sqlTerminal(): SqlTerminal {
  let isOutputClosed = false
  process.stdout.prependListener('error', () => (isOutputClosed = true))
  // A program that reads the output from a pipe, such as a pager, may be using the terminal.
  const showsProgress = process.stderr.isTTY && (process.stdout.isTTY || isFile(1))
  return {
    isInteractive: process.stdin.isTTY,
    isOutputClosed: () => isOutputClosed,
    newMeter: () => (showsProgress ? new ProgressMeter(process.stderr, () => performance.now()) : undefined),
    openPrompt
  }
}

/** The terminal stays in raw mode while a query runs, so Ctrl-C arrives as a key and not as a signal. */
function openPrompt({ complete, interrupt }: PromptOptions): Prompt {
  const output = process.stdout.isTTY ? process.stdout : process.stderr
  const history = new SqlHistory(historyFile(), console.error)
  const editor = createInterface({
    input: process.stdin,
    output,
    terminal: true,
    history: [...history.entries],
    historySize: HISTORY_MAX,
    completer: (line: string, offer: (error: null, result: CompleterResult) => void) =>
      void complete(line).then(({ words, typed }) => offer(null, [[...words], typed]))
  })
  type Input = Awaited<ReturnType<Prompt['read']>>
  /** Lines that were pasted or typed while a query was running. */
  const typedAhead: Input[] = []
  let waiting: ((input: Input) => void) | undefined
  let isClosed = false
  let recalled: string[] = []
  // The line editor's own history holds single lines, so replace its entries with whole statements.
  const showHistory = (): void => void recalled.splice(0, Infinity, ...history.entries)

  function deliver(input: Input): void {
    if (waiting === undefined) typedAhead.push(input)
    waiting?.(input)
    waiting = undefined
    editor.setPrompt('')
  }
  editor.on('history', (lines) => {
    recalled = lines
    showHistory()
  })
  editor.on('line', (line) => deliver({ line }))
  editor.on('close', () => {
    isClosed = true
    if (waiting !== undefined) output.write('\n')
    // Once the editor is closed, Ctrl-C sends a signal again, which ends both the command and any running query.
    deliver('closed')
  })
  editor.on('SIGINT', () => {
    typedAhead.length = 0
    editor.write(null, { ctrl: true, name: 'e' })
    if (waiting === undefined) return interrupt()
    output.write('^C\n')
    editor.write(null, { ctrl: true, name: 'u' })
    deliver('interrupted')
  })
  return {
    read(label) {
      const early = typedAhead.shift() ?? (isClosed ? 'closed' : undefined)
      if (early !== undefined) return Promise.resolve(early)
      editor.setPrompt(label)
      editor.prompt(true)
      return new Promise((resolve) => (waiting = resolve))
    },
    remember(entry) {
      history.add(entry)
      showHistory()
    },
    close: () => editor.close()
  }
}
