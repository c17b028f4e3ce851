import { execFileSync } from 'node:child_process'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CreateAclsApi } from '../../packages/shared/protocol/dist/messages/create-acls.js'
import { batchOf } from './batches.mjs'
import { startCluster } from './cluster.mjs'
import { certificates, withConnection } from './connection.mjs'
import { readAll } from './consume.mjs'
import { costOf, measured, medians } from './measured.mjs'
import { produceLoop } from './produce.mjs'
import { createTopic } from './topics.mjs'

const ACLS = 1000
const ROUNDS = 3
const TOPIC = 'secured'
const RECORD_BYTES = 1024

/**
 * Measures broker CPU time in three setups, relative to an unsecured cluster: client TLS, inter-broker TLS and ACLs. In
 * each round, the clusters take turns writing and reading large batches. The results are medians over all rounds.
 */
export async function runSecurity({ seconds }) {
  const directory = await mkdtemp(join(tmpdir(), 'gregor-bench-tls-'))
  try {
    const file = createCertificate(directory)
    const kinds = {
      plain: {},
      tls: { 'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT', 'ssl.keystore.location': file },
      nodes: {
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:SSL',
        'listener.name.controller.ssl.keystore.location': file,
        'ssl.truststore.location': `${file}.crt`
      },
      acls: {
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'allow.everyone.if.no.acl.found': 'true'
      }
    }
    const ratios = { tls: [], nodes: [], acls: [] }
    for (let round = 0; round < ROUNDS; round++) {
      const costs = {}
      const names = Object.keys(kinds)
      for (const name of round % 2 === 0 ? names : names.toReversed()) {
        costs[name] = await costs1KiB(kinds[name], { seconds, withAcls: name === 'acls' })
      }
      for (const [name, measuredRatios] of Object.entries(ratios)) {
        measuredRatios.push({
          write: costs[name].write / costs.plain.write,
          read: costs[name].read / costs.plain.read
        })
      }
    }
    return {
      'TLS ÷ plaintext': medians(ratios.tls),
      'TLS between brokers ÷ plaintext': medians(ratios.nodes),
      [`${ACLS} ACLs ÷ none`]: medians(ratios.acls)
    }
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

async function costs1KiB(settings, { seconds, withAcls }) {
  const cluster = await startCluster({ settings })
  const file = settings['ssl.keystore.location']
  if (file !== undefined) for (const port of cluster.ports) certificates.set(port, await readFile(file, 'utf8'))
  try {
    const { records, count } = batchOf(RECORD_BYTES)
    const topic = await createTopic(cluster, { name: TOPIC })
    if (withAcls) await withConnection(cluster.ports[0], createAcls)
    const written = await measured(cluster, topic, produceLoop(topic, records), { seconds, countEach: count })
    const read = await costOf(cluster, async () => {
      const reads = Array.from(topic.byLeader, ([port, partitions]) =>
        withConnection(port, (connection) => readAll(connection, { topicId: topic.topicId, partitions }))
      )
      return (await Promise.all(reads)).reduce((sum, total) => sum + total, 0)
    })
    return { write: written.cpuMicrosPerRecord, read: read.cpuMicrosPerRecord }
  } finally {
    for (const port of cluster.ports) certificates.delete(port)
    await cluster.stop()
  }
}

/** Creates a file that contains a private key and its certificate. */
function createCertificate(directory) {
  const file = join(directory, 'broker.pem')
  const names = ['-subj=/CN=broker', '-addext=subjectAltName=IP:127.0.0.1']
  const key = ['-newkey=rsa:2048', '-nodes', `-keyout=${file}.key`]
  execFileSync('openssl', ['req', '-x509', '-days=2', ...names, ...key, `-out=${file}.crt`], { stdio: 'ignore' })
  execFileSync('sh', ['-c', 'cat "$0.key" "$0.crt" > "$0"', file])
  return file
}

/** Creates several ACLs. The client's own ACLs allow it to use the topic, and the rest are for other users. */
async function createAcls(connection) {
  const acl = { resourceType: 2, resourcePatternType: 3, host: '*', permissionType: 3 }
  const own = [3, 4].map((operation) => ({ ...acl, resourceName: TOPIC, principal: 'User:ANONYMOUS', operation }))
  const others = Array.from({ length: ACLS - own.length }, (_, index) => ({
    ...acl,
    resourceName: `team-${index % 100}-`,
    principal: `User:${index}`,
    operation: 3
  }))
  const { results } = await connection.request(CreateAclsApi, 3, { creations: [...own, ...others] })
  const refused = results.find(({ errorCode }) => errorCode !== 0)
  if (refused !== undefined) throw new Error(`an ACL was rejected: ${refused.errorCode} ${refused.errorMessage}`)
}
