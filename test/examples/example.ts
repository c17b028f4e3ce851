import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { repository } from '../support/sources.ts'

/** An example that runs as its README says. */
export interface Example {
  /** Where its page is, if it has one. */
  readonly url: string
  /** What it has printed, without colours. */
  readonly output: () => string
  /** Ctrl-C, which a terminal sends to every process; resolves with the exit code. */
  readonly stop: () => Promise<number | null>
  readonly ended: Promise<number | null>
}

export interface ExampleOptions {
  readonly name: string
  readonly bootstrap: string
  readonly port: number
  /** What `npm start` runs unless told. npm itself would hide how it ends. */
  readonly command?: readonly string[]
}

export function startExample({ name, bootstrap, port, command }: ExampleOptions): Example {
  const cwd = join(repository, 'examples', name)
  const [program, ...args] = command ?? startCommand(cwd)
  // As npm sets it.
  const PATH = [join(repository, 'node_modules/.bin'), process.env['PATH']].join(delimiter)
  const child = spawn(program!, args, {
    cwd,
    env: { ...process.env, PATH, KAFKA_BROKERS: bootstrap, PORT: String(port) },
    // A process group of its own, as a terminal makes one for each command.
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe']
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => (output += text))
  }
  const ended = once(child, 'close').then(([code]) => code as number | null)
  return {
    url: `http://127.0.0.1:${port}`,
    output: () => stripVTControlCharacters(output),
    stop: () => {
      if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, 'SIGINT')
      return ended
    },
    ended
  }
}

function startCommand(folder: string): string[] {
  const { scripts } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
    readonly scripts: { readonly start: string }
  }
  return scripts.start.split(' ')
}

/** The first message to a page that is `wanted`; throws when that takes too long. */
export async function messageToPage<Message>(url: string, wanted: (message: Message) => boolean): Promise<Message> {
  const response = await fetch(url, { signal: AbortSignal.timeout(30_000) })
  let text = ''
  for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
    const parts = (text + chunk).split('\n\n')
    text = parts.pop()!
    for (const part of parts) {
      const message = JSON.parse(part.slice('data: '.length)) as Message
      if (wanted(message)) return message
    }
  }
  throw new Error(`${url} ended`)
}
