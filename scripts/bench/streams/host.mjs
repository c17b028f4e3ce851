import { execFileSync, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../../..', import.meta.url))

/** Starts the interop suite's StreamsHost.java with Kafka Streams 4.4. The JVM is killed when this process exits. */
export function startHost() {
  const directory = mkdtempSync(join(tmpdir(), 'gregor-bench-streams-'))
  const classPath = `${join(root, '.tmp/streams-4.4/libs/*')}:${directory}`
  const sources = ['StreamsHost', 'StreamsTopologies'].map((name) => join(root, `test/interop/java/${name}.java`))
  execFileSync('javac', ['-cp', classPath, '-d', directory, ...sources])
  const options = ['-XX:TieredStopAtLevel=1', '-Dorg.slf4j.simpleLogger.defaultLogLevel=off', '-cp', classPath]
  const jvm = spawn('java', [...options, 'StreamsHost'], { stdio: ['pipe', 'pipe', 'inherit'] })
  process.on('exit', () => {
    jvm.kill('SIGKILL')
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 })
  })
  const waiting = []
  createInterface({ input: jvm.stdout }).on('line', (line) => {
    const { value, error } = JSON.parse(line.slice(line.indexOf(' ')))
    const { resolve, reject } = waiting[Number.parseInt(line, 10)]
    if (error === undefined) resolve(value)
    else reject(new Error(error))
  })
  const request = (...words) =>
    new Promise((resolve, reject) => jvm.stdin.write(`${waiting.push({ resolve, reject }) - 1} ${words.join(' ')}\n`))

  /** Starts an instance of a word count application, which has a repartition topic and a state store. */
  return async function startInstance({ ports }, application, name) {
    const id = `${application}-${ports[0]}-${name}`
    const settings = [
      `bootstrap.servers=${ports.map((port) => `127.0.0.1:${port}`).join()}`,
      `application.id=${application}`,
      `state.dir=${join(directory, id)}`
    ]
    await request('start', id, ...settings)
    return { status: () => request('status', id), close: () => request('close', id) }
  }
}
