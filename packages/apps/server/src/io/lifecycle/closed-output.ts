/** The reader of the pipe has exited, as in `gregor … | head`, or the terminal has been closed. */
const closedCodes = new Set(['EPIPE', 'ECONNRESET', 'EIO'])

/** Keeps a write to a closed output from crashing the command. Other errors, such as a full disk, still do. */
export function ignoreClosedOutput(): void {
  for (const output of [process.stdout, process.stderr]) {
    output.on('error', (error: NodeJS.ErrnoException) => {
      if (!closedCodes.has(error.code ?? '')) throw error
    })
  }
}
