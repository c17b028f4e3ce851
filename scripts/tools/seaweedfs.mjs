// A real S3 server for the tiered storage tests and benchmark. scripts/install/seaweedfs.sh installs it.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'

const program = fileURLToPath(new URL('../../.tmp/seaweedfs/bin/weed', import.meta.url))
const host = '127.0.0.1'
const bucket = 'cold'
const credentials = { accessKey: 'gregor', secretKey: 'a-secret-of-tests' }
const portOptions = ['s3', 'filer', 'master', 'volume'].flatMap((part) => [`${part}.port`, `${part}.port.grpc`])
const READY_MS_MAX = 90_000

/** Starts SeaweedFS on loopback with an empty bucket. */
export async function startSeaweed(freePorts) {
  const directory = mkdtempSync(join(tmpdir(), 'gregor-s3-'))
  const ports = await freePorts(portOptions.length)
  const identities = [{ name: 'gregor', credentials: [credentials], actions: ['Admin', 'Read', 'Write', 'List'] }]
  writeFileSync(join(directory, 's3.json'), JSON.stringify({ identities }))
  let running
  const endAtExit = () => running.child.kill('SIGKILL')
  const kill = async () => {
    process.off('exit', endAtExit)
    endAtExit()
    await running.ended
  }
  const start = async () => {
    running = run(directory, ports)
    process.on('exit', endAtExit)
    await untilReady(running, ports)
  }
  const dispose = async () => {
    await kill()
    rmSync(directory, { recursive: true, force: true })
  }
  await start().catch(async (error) => {
    await dispose()
    throw error
  })
  const settings = {
    'remote.log.storage.system.enable': 'true',
    'gregor.tier.bucket': bucket,
    'gregor.tier.endpoint': `http://${host}:${ports[0]}`,
    'gregor.tier.access.key.id': credentials.accessKey,
    'gregor.tier.secret.access.key': credentials.secretKey
  }
  return { port: ports[0], settings, kill, start, dispose }
}

function run(directory, ports) {
  const options = {
    ...Object.fromEntries(portOptions.map((name, index) => [name, ports[index]])),
    dir: directory,
    ip: host,
    'ip.bind': host,
    s3: true,
    's3.config': join(directory, 's3.json'),
    's3.autoCreateBucket': false,
    's3.port.iceberg': 0,
    's3.port.lance': 0,
    's3.localSocket': join(directory, 's3.sock'),
    'filer.localSocket': join(directory, 'filer.sock'),
    'master.telemetry': false,
    'master.electionTimeout': '500ms',
    'master.heartbeatInterval': '100ms',
    'master.volumeSizeLimitMB': 1024,
    'volume.max': 32,
    'volume.minFreeSpace': '100MiB'
  }
  const args = ['server', ...Object.entries(options).map(([name, value]) => `-${name}=${value}`)]
  // Do not pass on the AWS environment variables, because SeaweedFS would use them as credentials.
  const child = spawn(program, args, { cwd: directory, env: { HOME: directory }, stdio: ['ignore', 'ignore', 'pipe'] })
  const running = { child, said: '', hasEnded: false }
  child.stderr.on('data', (text) => (running.said = (running.said + text).slice(-2000)))
  running.ended = once(child, 'close')
    .catch((error) => (running.said = `${error.message}: run scripts/install/seaweedfs.sh`))
    .finally(() => (running.hasEnded = true))
  return running
}

async function untilReady(running, [s3Port, , filerPort]) {
  const statusOf = (port, path, init) =>
    fetch(`http://${host}:${port}${path}`, { ...init, signal: AbortSignal.timeout(5000) }).then(
      ({ status }) => status,
      () => 0
    )
  for (const deadline = performance.now() + READY_MS_MAX; performance.now() < deadline && !running.hasEnded;) {
    // A bucket is a directory on SeaweedFS's filer. Status 409 means that it already exists.
    const hasBucket = [201, 409].includes(await statusOf(filerPort, `/buckets/${bucket}/`, { method: 'POST' }))
    if (hasBucket && (await statusOf(s3Port, '/status')) === 200) return
    await pause(100)
  }
  throw new Error(`SeaweedFS did not start:\n${running.said}`)
}
