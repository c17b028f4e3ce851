// Processes one message. The mail arrives on standard input, and the exit status reports the outcome to the queue.
import { json } from 'node:stream/consumers'
import { setTimeout as pause } from 'node:timers/promises'

const { id, to } = await json(process.stdin)
const attempt = Number(process.env.GREGOR_TRY)

function end(status, what) {
  console.log(`${process.argv[2]}  mail ${id}, try ${attempt}: ${what}`)
  process.exitCode = status
}

// A real worker would call a mail service here and pass the id, so that a redelivered mail is sent only once.
await pause(200)
if (!to.includes('@')) end(65, `${to} is no address`)
else if (to.endsWith('@down.example')) end(1, `the server of ${to} is down`)
else if (to.endsWith('@busy.example') && attempt === 1) end(1, `the server of ${to} is busy`)
else end(0, `sent to ${to}`)
