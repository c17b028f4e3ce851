// Measures the startup time of `gregor --version`, and of `gregor server FILE` on an empty disk. For the server, it
// measures the time to the first log line and the time until clients are served. It prints the median and the range. On
// a shared machine, CPU time (all threads, user and system) is more reliable than wall time.
//   node scripts/bench/measure/start.mjs [--rounds 15] [--bin packages/apps/server/bin/gregor.cjs] [--port 31092]
// Set GREGOR_BUNDLE=off to measure the unbundled packages.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, open, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { brokerProperties, layOutCluster } from '../../../packages/apps/server/dist/index.js'

const { values: options } = parseArgs({
  options: {
    rounds: { type: 'string', default: '15' },
    bin: {
      type: 'string',
      default: fileURLToPath(new URL('../../../packages/apps/server/bin/gregor.cjs', import.meta.url))
    },
    port: { type: 'string', default: '31092' }
  }
})
const rounds = Number(options.rounds)
const port = Number(options.port)
const directory = await mkdtemp(join(tmpdir(), 'gregor-start-'))
const probe = join(directory, 'probe.cjs')

/**
 * This code is preloaded into the measured process. It records when each milestone is reached, and writes the times to
 * file descriptor 3.
 */
const probeText = `
const fs = require('node:fs')
const { writeSync } = fs
const marks = {}
const mark = (name) => {
  if (name in marks) return
  const { user, system } = process.cpuUsage()
  marks[name] = { cpuMs: (user + system) / 1000, wallMs: performance.now() }
}
fs.writeSync = (file, text, ...rest) => {
  if (file === 1) mark('first line')
  if (file === 1 && String(text).includes('serving clients')) {
    mark('serving')
    process.nextTick(() => process.kill(process.pid, 'SIGTERM'))
  }
  return writeSync(file, text, ...rest)
}
process.on('exit', () => {
  mark('end')
  writeSync(3, JSON.stringify(marks))
})
`

try {
  await writeFile(probe, probeText)
  const version = []
  const server = []
  for (let round = 0; round < rounds; round++) {
    version.push(await measure(['--version']))
    const layout = layOutCluster({
      host: '127.0.0.1',
      folder: join(directory, String(round)),
      count: 1,
      ports: { kafka: port, rpc: port + 1, admin: port + 2 }
    })
    const file = join(directory, `${round}.properties`)
    await writeFile(file, brokerProperties(layout, layout.brokers[0]))
    server.push(await measure(['server', file]))
  }
  console.log(`Node ${process.version}, ${rounds} rounds, median (min to max), ms`)
  report('gregor --version', version, 'end')
  report('gregor server, first line', server, 'first line')
  report('gregor server, serving', server, 'serving')
} finally {
  await rm(directory, { recursive: true, force: true })
}

async function measure(args) {
  // Redirect the output to a file. File writes are synchronous, so the probe sees them immediately. Pipe writes are
  // deferred.
  const output = await open(join(directory, 'output'), 'w+')
  const child = spawn(process.execPath, ['--require', probe, resolve(options.bin), ...args], {
    stdio: ['ignore', output.fd, 'inherit', 'pipe'],
    env: { ...process.env, GREGOR_LOG_FORMAT: 'json' }
  })
  const [marks, [code]] = await Promise.all([text(child.stdio[3]), once(child, 'exit')])
  const said = await readFile(join(directory, 'output'), 'utf8')
  await output.close()
  if (code !== 0) throw new Error(`gregor ${args.join(' ')} exited with ${code}: ${said}`)
  return JSON.parse(marks)
}

function report(what, measured, mark) {
  const of = (key) => {
    const sorted = measured.map((marks) => marks[mark][key]).sort((one, other) => one - other)
    const [least, median, most] = [sorted[0], sorted[sorted.length >> 1], sorted.at(-1)].map(Math.round)
    return `${median} (${least} to ${most})`
  }
  console.log(`${what.padEnd(26)}  processor ${of('cpuMs').padEnd(22)}  clock ${of('wallMs')}`)
}
