// `npm start`: sends mails to a queue, starts three workers, kills one worker, and lists the mails that could not be
// sent.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'

const env = { ...process.env, GREGOR_BOOTSTRAP: process.env.KAFKA_BROKERS ?? '127.0.0.1:9092' }
const options = { env, cwd: import.meta.dirname }
const gregor = (...args) => execFileSync('gregor', args, { ...options, stdio: 'inherit' })

function startWorker(name) {
  const args = ['queue', 'work', 'outbox', '--until-empty', '--quiet', '--', process.execPath, 'send-mail.js', name]
  const worker = spawn('gregor', args, { ...options, stdio: ['ignore', 'pipe', 'inherit'] })
  worker.stdout.pipe(process.stdout)
  return worker
}

const addresses = ['anna@busy.example', 'ben@down.example', 'carl']
while (addresses.length < 15) addresses.push(`customer${addresses.length}@example.com`)

gregor('queue', 'setup', 'outbox', '--tries', '4', '--backoff', '200ms')
gregor('queue', 'send', 'outbox', ...addresses.map((to, index) => JSON.stringify({ id: index + 1, to })))

// The first worker is killed after it finishes a mail, just before or just after it acknowledges the message.
const victim = startWorker('worker 1')
await once(victim.stdout, 'data')
victim.kill('SIGKILL')
console.log(`kill -9 ${victim.pid}: worker 1 is dead, and two others take over`)

await Promise.all(['worker 2', 'worker 3'].map((name) => once(startWorker(name), 'close')))
console.log('\nThe queue is empty. These mails could not be sent:\n')
gregor('queue', 'dead', 'outbox')
