import type { AdminRequest, AdminServer, Session } from '@gregor/admin'
import type { InputForm } from './commands/produce/input-lines.ts'

export interface StreamedResponse {
  readonly status: number
  /** The body as it arrives. The connection closes when the iteration ends. */
  readonly chunks: AsyncIterable<string>
}

export interface TerminalSession extends Session {
  /** Like `http`, but for a response that may take arbitrarily long. Aborting `signal` closes the connection. */
  readonly httpStream: (server: AdminServer, request: AdminRequest, signal: AbortSignal) => Promise<StreamedResponse>
  /** Writes bytes to standard output. Resolves when the stream can accept more data or the command is stopped. */
  readonly print: (bytes: Uint8Array) => Promise<void>
  /** Shows the number of records processed, and the total if it is known. Cheap enough to call often. */
  readonly progress: (done: number, total?: number) => void
  /** Shows the status of work that is running in the cluster. In a terminal, each line replaces the previous one. */
  readonly status: (line: string) => void
  /** The bytes of a file, or of standard input. */
  readonly input: (file?: string) => AsyncIterable<Buffer>
  /** The lines of standard input, grouped as they arrive. Throws if a line is longer than `bytesMax`. */
  readonly lines: (bytesMax: number, form: InputForm) => AsyncIterable<readonly Buffer[]>
  /** Prompts for a password without echoing it, or reads it from a pipe. Resolves with '' if none is given. */
  readonly secret: (prompt: string) => Promise<string>
  readonly terminal: boolean
}
