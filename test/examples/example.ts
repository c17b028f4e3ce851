import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { repository } from '../support/sources.ts'

/** A running example, started as its README describes. */
export interface Example {
  /** The URL of its web page, if it has one. */
  readonly url: string
  /** Returns the example's output without color codes. */
  readonly output: () => string
  /** Sends Ctrl-C to the whole process group, as a terminal does, and returns the exit code. */
  readonly stop: () => Promise<number | null>
  readonly ended: Promise<number | null>
}

export interface ExampleOptions {
  readonly name: string
  readonly bootstrap: string
  readonly adminUrl: string
  readonly port: number
  /** Defaults to the command that `npm start` runs. Running npm itself would hide the exit code. */
  readonly command?: readonly string[]
}

export function startExample({ name, bootstrap, adminUrl, port, command }: ExampleOptions): Example {
  const cwd = join(repository, 'examples', name)
  const [program, ...args] = command ?? startCommand(cwd)
  // npm puts node_modules/.bin on the PATH in the same way.
  const PATH = [join(repository, 'node_modules/.bin'), process.env['PATH']].join(delimiter)
  const child = spawn(program!, args, {
    cwd,
    env: { ...process.env, PATH, KAFKA_BROKERS: bootstrap, GREGOR_URL: adminUrl, PORT: String(port) },
    // The example gets its own process group, as it would in a terminal.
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

function startCommand(directory: string): string[] {
  const { scripts } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as {
    readonly scripts: { readonly start: string }
  }
  return scripts.start.split(' ')
}

/** Returns the first message that is sent to the page and satisfies `wanted`. Throws on timeout. */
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
