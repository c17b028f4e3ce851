import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { run } from '../kafka/clients.mjs'
import { processUsage } from '../process-usage.mjs'

const pathOf = (relative) => fileURLToPath(new URL(relative, import.meta.url))
const directory = pathOf('../../../.tmp/mirror-maker')

export async function installMirrorMaker() {
  if (existsSync(directory)) return
  await run(
    'mvn',
    '-q',
    '-B',
    '-f',
    pathOf('pom.xml'),
    'dependency:copy-dependencies',
    `-DoutputDirectory=${directory}`
  )
}

/**
 * Each function starts copying a topic into `target`. `usage` returns the CPU time and memory attributed to the copier.
 */
export const copiers = {
  /**
   * The cost is the target broker's CPU time and its memory above the idle level, so it includes storing the records.
   */
  async link(target, { sourcePort, topic }) {
    const idleMb = await target.memoryMb()
    const response = await fetch(`http://127.0.0.1:${target.adminPorts[0]}/admin/v1/links`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ name: 'bench', bootstrap: [`127.0.0.1:${sourcePort}`], topics: [topic.name] })
    })
    if (!response.ok) throw new Error(`cannot create the link: ${await response.text()}`)
    return {
      usage: async () => ({ cpuSeconds: await target.cpuSeconds(), memoryMb: (await target.memoryMb()) - idleMb }),
      stop: async () => {}
    }
  },

  /**
   * Only the MirrorMaker process is measured. It runs with the same heap size as in Kafka's start script, and with one
   * task per partition.
   */
  async mirrorMaker(target, { sourcePort, topic }) {
    const replicationFactors = [
      '',
      'checkpoints.topic.',
      'heartbeats.topic.',
      'offset-syncs.topic.',
      'offset.storage.',
      'status.storage.',
      'config.storage.'
    ]
    const settings = [
      'clusters=source,target',
      `source.bootstrap.servers=127.0.0.1:${sourcePort}`,
      `target.bootstrap.servers=127.0.0.1:${target.ports[0]}`,
      'source->target.enabled=true',
      `source->target.topics=${topic.name}`,
      'replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
      'emit.heartbeats.enabled=false',
      `tasks.max=${topic.partitions}`,
      ...replicationFactors.map((prefix) => `${prefix}replication.factor=1`)
    ]
    const file = `${directory}/mm2.properties`
    await writeFile(file, settings.join('\n'))
    const options = ['-Xms256M', '-Xmx2G', '-XX:+UseG1GC', '-Dlog4j2.level=error', '-cp', `${directory}/*`]
    const main = ['org.apache.kafka.connect.mirror.MirrorMaker', file, '--clusters', 'target']
    const child = spawn('java', [...options, ...main], { stdio: ['ignore', 'ignore', 'inherit'] })
    const ended = once(child, 'exit')
    const kill = () => child.kill('SIGKILL')
    process.on('exit', kill)
    return {
      async usage() {
        const { cpuSeconds, residentBytes } = await processUsage(child.pid)
        return { cpuSeconds, memoryMb: residentBytes / 1e6 }
      },
      async stop() {
        process.off('exit', kill)
        kill()
        await ended
      }
    }
  }
}
