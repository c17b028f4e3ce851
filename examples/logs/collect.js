// `node collect.js NAME COMMAND…`: runs a program and writes each line that it prints to the topic `logs`.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { CompressionTypes } from 'kafkajs'
import { kafka } from './kafka.js'

const linesMax = 10_000
const [name, command, ...args] = process.argv.slice(2)
// If the cluster is unavailable, the producer retries forever, which eventually blocks the program.
const producer = kafka.producer({ idempotent: true, retry: { retries: Infinity, maxRetryTime: 5000 } })
await producer.connect()

const program = spawn(command, args, { stdio: ['inherit', 'pipe', 'pipe'] })
const ended = once(program, 'exit')
// Ignore Ctrl-C and let the child program handle it, so that the program's final output is collected too.
process.on('SIGINT', () => {})
process.on('SIGTERM', () => program.kill())

let lines = []
let sending = Promise.resolve()
await Promise.all([collect(program.stdout), collect(program.stderr)])
await sending
await producer.disconnect()
const [code] = await ended
process.exitCode = code ?? 1

async function collect(output) {
  for await (const line of createInterface({ input: output })) {
    // The name is the key, so the lines of a program stay in order.
    lines.push({ key: name, value: line, timestamp: String(Date.now()) })
    sending = sending.then(send)
    // If the cluster cannot keep up, block the program instead of dropping lines or running out of memory.
    if (lines.length >= linesMax) await sending
  }
}

/**
 * Sends all lines that arrived while the previous request was in flight, so that a busy program's output is batched
 * into a few large requests.
 */
async function send() {
  if (lines.length === 0) return
  const messages = lines
  lines = []
  await producer.send({ topic: 'logs', messages, compression: CompressionTypes.GZIP })
}
