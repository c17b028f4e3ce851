export interface PromptOptions {
  /** Returns the words that can replace `typed`, which is the end of `line`. */
  readonly complete: (line: string) => Promise<{ readonly words: readonly string[]; readonly typed: string }>
  /** Called for Ctrl-C while no line is being read. */
  readonly interrupt: () => void
}

export interface Prompt {
  /** Resolves with the next line, or with the key that the user pressed instead: Ctrl-C or Ctrl-D. */
  read(label: string): Promise<{ readonly line: string } | 'interrupted' | 'closed'>
  /** Adds an entry to the history, which is saved for later runs. */
  remember(entry: string): void
  close(): void
}

interface Meter {
  show(done: number, total: number): void
  clear(): void
}

export interface SqlTerminal {
  /** True if standard input is a terminal. */
  readonly isInteractive: boolean
  /** True once the program that reads standard output has exited. */
  readonly isOutputClosed: () => boolean
  /** Returns undefined if there is no terminal that is free to show progress. */
  readonly newMeter: () => Meter | undefined
  readonly openPrompt: (options: PromptOptions) => Prompt
}
